import { chunksOf, type FileContent } from "../../model/file-content.ts";
import { textContent } from "../../model/text-content.ts";
import { type Frame, frameReader } from "../../shell/framing.ts";
import type { ScriptReply } from "../../shell/reply.ts";
import type { SessionOutput, SshConnection, SshSession, UnopenedSession } from "./link.ts";

export interface ScriptRequest {
  /** The command for the login shell, as built by `loginCommand`. */
  readonly command: string;
  readonly script: string;
  /** A file to send on stdin once the script has started. */
  readonly upload?: FileContent;
  readonly boundary: string;
  readonly openTimeoutMs: number;
  /**
   * How long the node may be idle before it counts as unresponsive. Output before the reply begins does not reset the
   * timer.
   */
  readonly idleTimeoutMs: number;
  /** The limit for the whole exchange, so that a node that trickles output cannot stall the run. */
  readonly longestMs: number;
  /** The maximum size of all output. A node that sends more is cut off, to protect the controller's memory. */
  readonly maxBytes: number;
  readonly onStep: (index: number) => void;
}

/** The number of bytes to keep from the start and from the end of stderr. */
const STDERR_KEPT = 8 * 1024;
/** The longest delay that `setTimeout` supports. Longer timers fire immediately. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;
/** Sends a script to a node and collects its reply. Output that arrives after the result is ignored. */
export async function runScript(link: SshConnection, request: ScriptRequest): Promise<ScriptReply | UnopenedSession> {
  const answer = answerTo(request);
  const session = await link.run(request.command, request.openTimeoutMs, answer);
  return "why" in session ? session : exchange(link, session, request, answer);
}

function exchange(
  link: SshConnection,
  session: SshSession,
  request: ScriptRequest,
  answer: Answer,
): Promise<ScriptReply> {
  return new Promise((resolve, reject) => {
    let waiting = true;
    let begin = (): void => {};
    const begun = new Promise<void>((started) => {
      begin = started;
    });
    const settle = (end: ScriptReply["end"]): void => {
      if (!waiting) return;
      waiting = false;
      answer.onProgress(null);
      clearTimeout(timer);
      clearTimeout(deadline);
      link.removeListener("close", lost);
      if (end === "complete") session.close();
      resolve({ end, frame: answer.frame(), exit: session.exit(), stderr: answer.errors() });
    };
    const lost = () => settle("lost");
    const timer = setTimeout(() => settle("silent"), Math.min(request.idleTimeoutMs, LONGEST_TIMER_MS));
    const deadline = setTimeout(() => settle("late"), Math.min(request.longestMs, LONGEST_TIMER_MS));

    link.once("close", lost);
    answer.onProgress((progress) => {
      if (progress === "complete" || progress === "overflow") settle(progress);
      else if (progress === "begun") {
        timer.refresh();
        begin();
      }
    });
    // If the connection is lost, its `close` event fires before this and settles the result as `lost`.
    void session.ended.then(() => settle("exited"));
    const goOn = (): boolean => {
      if (waiting) timer.refresh();
      return waiting;
    };
    send(session, request, begun, goOn).catch((error: unknown) => {
      reject(error);
      settle("lost");
    });
  });
}

/** Writes in chunks as the node takes them, so that memory stays bounded and keepalives do not queue behind a whole file. */
async function send(
  session: SshSession,
  { script, upload }: ScriptRequest,
  begun: Promise<void>,
  goOn: () => boolean,
): Promise<void> {
  const write = async (content: FileContent): Promise<void> => {
    for (const chunk of chunksOf(content)) {
      if (!goOn()) return;
      await new Promise<void>((taken) =>
        session.write(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length), taken),
      );
    }
  };
  await write(textContent(script));
  if (upload !== undefined) await begun.then(() => write(upload));
  if (goOn()) session.endInput();
}

type Progress = "noise" | "begun" | "complete" | "overflow";

interface Answer extends SessionOutput {
  frame(): Frame;
  errors(): string;
  /** Sets the listener, which is called immediately and after each chunk. Passing null discards further output. */
  onProgress(listener: ((progress: Progress) => void) | null): void;
}

function answerTo(request: ScriptRequest): Answer {
  let listener: ((progress: Progress) => void) | null = () => {};
  const reader = frameReader(request.boundary, (index) => listener !== null && request.onStep(index));
  const errors = stderrKeeper();
  let received = 0;
  const progress = (): Progress => {
    if (received > request.maxBytes) return "overflow";
    return reader.isComplete() ? "complete" : reader.hasBegun() ? "begun" : "noise";
  };

  const take = (piece: Buffer, keep: (text: string) => void): void => {
    if (listener === null) return;
    received += piece.length;
    if (received <= request.maxBytes) keep(piece.toString("latin1"));
    listener(progress());
  };

  return {
    out: (piece) => take(piece, reader.push),
    err: (piece) => take(piece, errors.push),
    frame: reader.frame,
    errors: errors.text,
    onProgress(next) {
      listener = next;
      next?.(progress());
    },
  };
}

/** Returns a buffer that keeps only the start and the end of stderr. */
function stderrKeeper(): { push(text: string): void; text(): string } {
  let head = "";
  let tail = "";
  return {
    push(text) {
      const room = STDERR_KEPT - head.length;
      head += text.slice(0, Math.max(0, room));
      tail = (tail + text.slice(Math.max(0, room))).slice(-STDERR_KEPT);
    },
    text: () => head + tail,
  };
}
