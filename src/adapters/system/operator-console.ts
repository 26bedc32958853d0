import { setMaxListeners } from "node:events";
import { fstatSync } from "node:fs";
import { PassThrough, pipeline } from "node:stream";
import type { OperatorConsole, OutputSink } from "../../ports/terminal.ts";
import { writeText } from "./streams.ts";
import { watchReader } from "./watch-reader.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
/** A node starts a process for each piece of input, so what arrives while the connection is busy is joined. */
const INPUT_PIECE_BYTES = 1024 * 1024;

/** Gives `work` this process's streams. After a signal, the process ends by that signal as soon as `work` has cleaned up. */
export async function withOperatorConsole<Answer>(work: (io: OperatorConsole) => Promise<Answer>): Promise<Answer> {
  const controller = new AbortController();
  // Each node listens.
  setMaxListeners(0, controller.signal);

  let received: NodeJS.Signals | null = null;
  let isReading = false;
  const onReaderLeft = (): void => controller.abort();

  const onSignal = (signal: NodeJS.Signals): void => {
    received = signal;
    // A second signal ends the process at once.
    forgetSignals();
    controller.abort();
  };

  const forgetSignals = (): void => {
    for (const signal of SIGNALS) process.removeListener(signal, onSignal);
  };
  for (const signal of SIGNALS) process.on(signal, onSignal);
  process.stdout.on("error", onReaderLeft);

  const stopWatching = watchReader(onReaderLeft);
  try {
    return await work({
      out: sinkOf(process.stdout, controller.signal),
      err: sinkOf(process.stderr, controller.signal),
      input() {
        isReading = true;
        return pipeline(process.stdin, new PassThrough({ highWaterMark: INPUT_PIECE_BYTES }), () => {});
      },
      hasPipedInput: !fstatSync(0).isCharacterDevice(),
      isInteractive: process.stdout.isTTY === true && process.stdin.isTTY === true,
      signal: controller.signal,
    });
  } finally {
    stopWatching();
    forgetSignals();
    process.stdout.removeListener("error", onReaderLeft);
    if (isReading) process.stdin.destroy();
    if (received !== null) process.kill(process.pid, received);
  }
}

function sinkOf(stream: NodeJS.WriteStream, signal: AbortSignal): OutputSink<Uint8Array | string> {
  let draining: Promise<void> | undefined;
  return (piece) => {
    if (typeof piece === "string") writeText(stream, piece);
    else stream.write(piece);
    if (!stream.writableNeedDrain || signal.aborted) return undefined;

    draining ??= new Promise<void>((resolve) => {
      const done = (): void => {
        draining = undefined;
        stream.off("drain", done).off("error", done);
        signal.removeEventListener("abort", done);
        resolve();
      };
      stream.on("drain", done).on("error", done);
      signal.addEventListener("abort", done);
    });
    return draining;
  };
}
