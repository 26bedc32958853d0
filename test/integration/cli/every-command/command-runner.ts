import { Readable } from "node:stream";
import { resetCommandState } from "../../../../src/adapters/system/command-state.ts";
import { findFleetContext } from "../../../../src/cli/fleet.ts";
import { type ActionWrapper, printFailure, printResult } from "../../../../src/cli/output.ts";
import { commandLine } from "../../../../src/cli/program.ts";
import type { CommandResult } from "../../../../src/output/result.ts";

export interface Printed {
  readonly code: number;
  readonly text: string;
  readonly json: string;
  /** What the program says about the clone after the result. */
  readonly note: string | null;
}

/** Returns what `work` writes to standard output and standard error. */
async function captured(work: () => unknown): Promise<string> {
  let said = "";
  const write = (piece: string | Uint8Array): boolean => {
    said += Buffer.from(piece).toString();
    return true;
  };
  const streams = [process.stdout, process.stderr];
  for (const stream of streams) stream.write = write;
  try {
    await work();
  } finally {
    for (const stream of streams) Reflect.deleteProperty(stream, "write");
  }
  return said;
}

/** Runs a command once in this process, and prints its result both as text and as JSON. */
export async function runCommand(directory: string, words: readonly string[], input = ""): Promise<Printed> {
  resetCommandState();
  Object.defineProperty(process, "stdin", { value: Readable.from([Buffer.from(input)]), configurable: true });
  let result: CommandResult | undefined;
  let failure: unknown;
  let note: string | null = null;
  const run: ActionWrapper =
    (handler) =>
    async (...given) => {
      const fleet = findFleetContext(directory);
      result = await handler(fleet, ...given);
      note = await fleet.checkoutNote();
    };
  const progress = await captured(async () => {
    try {
      await commandLine("0.0.0", run).parseAsync(words, { from: "user" });
    } catch (error) {
      failure = error;
    }
  });
  const print = (isJson: boolean): void =>
    result === undefined ? printFailure(failure, isJson) : printResult(result, isJson, words.includes("--verbose"));
  const text = progress + (await captured(() => print(false)));
  const json = await captured(() => print(true));
  const code = Number(process.exitCode);
  process.exitCode = 0;
  return { code, text, json, note };
}
