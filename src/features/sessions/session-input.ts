import { setTimeout } from "node:timers";
import type { OperatorConsole } from "../../ports/terminal.ts";
import { inputFrame } from "../../shell/session.ts";

/** Ctrl-C also ends the program that writes the input, and that end can be noticed before the signal. */
const AWAIT_SIGNAL_MS = 20;

/** Reads standard input as frames. The last one tells the node that the input is complete. */
export async function* readInputFrames(io: OperatorConsole): AsyncGenerator<Uint8Array> {
  for await (const piece of io.input()) if (piece.length > 0) yield inputFrame(piece);
  await new Promise((resolve) => setTimeout(resolve, AWAIT_SIGNAL_MS));
  if (!io.signal.aborted) yield inputFrame(new Uint8Array());
}

/** Gives every reader the whole of one input. Beyond `maxBytes`, it calls `onOverflow` and breaks off. */
export function shareInput(
  source: AsyncIterator<Uint8Array>,
  maxBytes: number,
  onOverflow: () => void,
): AsyncIterable<Uint8Array> {
  const reads: Promise<IteratorResult<Uint8Array>>[] = [];
  return {
    async *[Symbol.asyncIterator]() {
      for (let index = 0, bytes = 0; ; index++) {
        const read = reads[index] ?? source.next();
        reads[index] = read;
        const { done, value } = await read;
        if (done) return;
        bytes += value.length;
        if (bytes > maxBytes) return onOverflow();
        yield value;
      }
    },
  };
}
