import { chunksOf, type FileContent } from "../../model/file-content.ts";
import { textContent } from "../../model/text-content.ts";
import { type Frame, frameReader } from "../../shell/framing.ts";
import type { Reply } from "../../shell/reply.ts";
import type { Link, Output, Session, Unopened } from "./link.ts";

export interface Conversation {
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
export async function runScript(link: Link, talk: Conversation): Promise<Reply | Unopened> {
  const answer = answerTo(talk);
  const session = await link.run(talk.command, talk.openTimeoutMs, answer);
  return "why" in session ? session : exchange(link, session, talk, answer);
}

function exchange(link: Link, session: Session, talk: Conversation, answer: Answer): Promise<Reply> {
  return new Promise((resolve, reject) => {
    let waiting = true;
    let begin = (): void => {};
    const begun = new Promise<void>((started) => {
      begin = started;
    });
    const settle = (end: Reply["end"]): void => {
      if (!waiting) return;
      waiting = false;
      answer.whenHeard(null);
      clearTimeout(timer);
      clearTimeout(deadline);
      link.removeListener("close", lost);
      if (end === "complete") session.close();
      resolve({ end, frame: answer.frame(), exit: session.exit(), stderr: answer.errors() });
    };
    const lost = () => settle("lost");
    const timer = setTimeout(() => settle("silent"), Math.min(talk.idleTimeoutMs, LONGEST_TIMER_MS));
    const deadline = setTimeout(() => settle("late"), Math.min(talk.longestMs, LONGEST_TIMER_MS));

    link.once("close", lost);
    answer.whenHeard((progress) => {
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
    send(session, talk, begun, goOn).catch((error: unknown) => {
      reject(error);
      settle("lost");
    });
  });
}

/** Writes in chunks as the node takes them, so that memory stays bounded and keepalives do not queue behind a whole file. */
async function send(
  session: Session,
  { script, upload }: Conversation,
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

interface Answer extends Output {
  frame(): Frame;
  errors(): string;
  /** Sets the listener, which is called immediately and after each chunk. Passing null discards further output. */
  whenHeard(listener: ((progress: Progress) => void) | null): void;
}

function answerTo(talk: Conversation): Answer {
  let listener: ((progress: Progress) => void) | null = () => {};
  const reader = frameReader(talk.boundary, (index) => listener !== null && talk.onStep(index));
  const errors = stderrKeeper();
  let received = 0;
  const progress = (): Progress => {
    if (received > talk.maxBytes) return "overflow";
    return reader.isComplete() ? "complete" : reader.hasBegun() ? "begun" : "noise";
  };
  const take = (piece: Buffer, keep: (text: string) => void): void => {
    if (listener === null) return;
    received += piece.length;
    if (received <= talk.maxBytes) keep(piece.toString("latin1"));
    listener(progress());
  };
  return {
    out: (piece) => take(piece, reader.push),
    err: (piece) => take(piece, errors.push),
    frame: reader.frame,
    errors: errors.text,
    whenHeard(next) {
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
