import { chunksOf, type FileContent } from "../../model/file-content.ts";
import { textContent } from "../../model/text-content.ts";
import { type Frame, frameReader } from "../../shell/framing.ts";
import type { Reply } from "../../shell/reply.ts";
import type { Link, Output, Session, Unopened } from "./link.ts";

export interface Conversation {
  /** For the login shell (reply.ts: loginCommand). */
  readonly command: string;
  readonly script: string;
  /** Sent on stdin after the script, once the script has started. */
  readonly upload?: FileContent;
  readonly boundary: string;
  readonly openTimeoutMs: number;
  /** Without a byte either way for so long, the node counts as silent; noise before the answer begins does not count. */
  readonly idleTimeoutMs: number;
  /** All that the exchange may take: a node that goes on dripping bytes must not hold up the run. */
  readonly longestMs: number;
  /** Bytes that the answer may have, noise included: a node that sends more is cut off, so that none exhausts the controller's memory. */
  readonly maxBytes: number;
  readonly onStep: (index: number) => void;
}

/** Bytes kept of each end of stderr. */
const STDERR_KEPT = 8 * 1024;
/** Longer timers fire at once. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;
/** Sends one script and takes its answer. Settles once; whatever comes later is ignored. */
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
    // Of a link that is lost its own event comes first.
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
  /** Called after each piece, and at once for what came before; null: nothing more is taken. */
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

/** Keeps the beginning and the end. */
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
