import { inspect } from "node:util";
import pc from "picocolors";
import { writeText } from "../adapters/system/streams.ts";
import { DISK_FULL, DISK_FULL_HINT } from "../kit/disk-full.ts";
import { ExpectedError, RefusedError } from "../kit/expected-error.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../output/result.ts";
import type { Paint } from "../output/text/colour.ts";
import { PLAIN } from "../output/text/colour.ts";
import { terminalSafeJson } from "../output/text/printable.ts";
import type { FleetContext } from "./fleet.ts";

/** Wraps a command handler as a Commander action that supplies the fleet context and prints the result. */
export type ActionWrapper = <Given extends unknown[]>(
  handler: (fleet: FleetContext, ...given: Given) => Promise<CommandResult>,
) => (...given: Given) => Promise<void>;

/** Prints a command's result as JSON or text, and sets the exit code without exiting. */
export function printResult(
  result: CommandResult,
  json: boolean,
  detail: Pick<Paint, "isVerbose" | "isBrief"> = {},
): void {
  process.exitCode = result.exitCode;
  if (result.isPrinted) writeText(process.stderr, result.text(PLAIN));
  else if (json) process.stdout.write(`${jsonOf(result)}\n`);
  else writeText(process.stdout, result.text({ ...terminalPaint(process.stdout), ...detail }));
  if (!json && result.aside !== undefined) writeText(process.stderr, result.aside(terminalPaint(process.stderr)));
}

/** Prints an uncaught error without a stack trace. The exit code is 70 unless the error is a refusal. */
export function printFailure(error: unknown, json: boolean): void {
  const message = error instanceof Error ? error.message : String(error);
  const hint = "this is a bug in rollcall or a problem of this machine; set ROLLCALL_DEBUG=1 to see where";
  if (process.env.ROLLCALL_DEBUG !== undefined) writeText(process.stderr, `${inspect(error)}\n`);

  const fault = { code: "internal-error", message: message.split("\n")[0] ?? "", hint };
  const known = error instanceof ExpectedError ? { code: error.code, message, hint: error.hint } : refusedFile(error);
  const result =
    error instanceof RefusedError ? refused(error.refusal, EXIT.refused) : refused(known ?? fault, EXIT.internal);
  process.exitCode = result.exitCode;
  if (json) process.stdout.write(`${jsonOf(result)}\n`);
  else writeText(process.stderr, result.text(terminalPaint(process.stderr)));
}

/** Explains a file permission error or a full disk. Returns null for any other error. */
function refusedFile(error: unknown): Refusal | null {
  const { code = "", path, syscall, message } = error as NodeJS.ErrnoException;
  if (DISK_FULL.test(message))
    return { code: "disk-full", message: `the disk is full: ${message}`, hint: DISK_FULL_HINT };
  if (path === undefined || !["EACCES", "EPERM", "EROFS"].includes(code)) return null;
  const why = message.replace(/^[A-Z]+: /, "").replace(/, .*$/s, "");
  const hint = "run the command as a user who has permission for that path";
  return { code: "file-refused", message: `the system refused to ${syscall} ${path}: ${why}`, hint };
}

function jsonOf({ document }: CommandResult): string {
  return terminalSafeJson(document).replaceAll("##[", "#\\u0023[");
}

export function terminalPaint(stream: NodeJS.WriteStream): Paint {
  const { FORCE_COLOR, NO_COLOR, TERM } = process.env;
  const wanted = FORCE_COLOR === undefined ? stream.isTTY && TERM !== "dumb" : FORCE_COLOR !== "0";
  const width = widthOf(stream);
  if (NO_COLOR || !wanted) return { ...PLAIN, width };
  const colours = pc.createColors(true);
  const { bold, dim, red, green, yellow, cyan } = colours;
  return { bold, dim, red, green, yellow, cyan, width };
}

const MIN_WIDTH = 40;

/** `COLUMNS` also sets the width of a pipe. A terminal of unknown size reports no columns. */
function widthOf(stream: NodeJS.WriteStream): number | undefined {
  const columns = Number.parseInt(process.env.COLUMNS ?? "", 10) || stream.columns;
  return columns > 0 ? Math.max(columns, MIN_WIDTH) : undefined;
}
