import { branchOnNodeState, withOutput, withOutputAlways, withOutputOnSuccess } from "../../world/evaluation.ts";
import { EMPTY_VALUE } from "../../world/value.ts";
import type { ShellExecution } from "../../world/world.ts";
import { alwaysPrints } from "../always-prints.ts";
import { evaluateAsChange, type ProgramBehaviour, type ProgramCall, programOutputOf } from "../call.ts";

/** A program's option syntax: the short options that take a value, and the short form of each long option. */
interface Grammar {
  readonly valued: string;
  readonly long: Readonly<Record<string, string>>;
}

const CURL: Grammar = {
  valued: "oXHduAbmTxeEKFrCcDYyzPQtw",
  long: {
    "--output": "o",
    "--request": "X",
    "--data": "d",
    "--data-raw": "d",
    "--data-binary": "d",
    "--data-urlencode": "d",
    "--json": "d",
    "--form": "F",
    "--fail": "f",
    "--fail-with-body": "f",
    "--remote-name": "O",
    "--upload-file": "T",
    "--write-out": "w",
  },
};
const WGET: Grammar = { valued: "OPtTUoaeilARDwQ", long: { "--output-document": "O", "--spider": "spider" } };

/** Maps each option's letter to its value or an empty string. For example, `-sSo /x` gives `s`, `S` and `o`. */
function optionsGiven(args: readonly string[], { valued, long }: Grammar): ReadonlyMap<string, string> {
  const given = new Map<string, string>();
  for (const [at, arg] of args.entries()) {
    const [name = "", ...value] = arg.split("=");
    const letter = long[name];
    if (letter !== undefined) given.set(letter, value.length > 0 ? value.join("=") : (args[at + 1] ?? ""));
    if (!/^-[^-]/.test(arg)) continue;
    const letters = [...arg.slice(1)];
    const last = letters.findIndex((letter) => valued.includes(letter));
    for (const letter of last < 0 ? letters : letters.slice(0, last)) given.set(letter, "");
    if (last >= 0) given.set(letters[last] ?? "", letters.slice(last + 1).join("") || (args[at + 1] ?? ""));
  }
  return given;
}

const isNowhere = (target: string): boolean => /^(\/dev\/(null|stdout|stderr)|-)$/.test(target);
const usesTemporaryFile = (call: ProgramCall): boolean => call.words.some((word) => word.temporary);

const curl: ProgramBehaviour = (call) => {
  const given = optionsGiven(call.args, CURL);
  const strict = given.has("f");
  const target = given.get("o");
  if (usesTemporaryFile(call)) return fetched(call, strict, EMPTY_VALUE);
  const saves = (target !== undefined && !isNowhere(target)) || given.has("O") || given.has("T");
  if (saves || acts(call, given)) return evaluateAsChange(call);
  return fetched(call, strict, target === "/dev/null" && !given.has("w") ? EMPTY_VALUE : programOutputOf(call));
};

/** Returns whether an HTTP request changes something. A POST with data is often a query, so `verify` may send one. */
function acts(call: ProgramCall, given: ReadonlyMap<string, string>): boolean {
  const sends = given.has("d") || given.has("F");
  const method = given.get("X")?.toUpperCase() ?? (sends ? "POST" : "GET");
  if (method === "POST") return call.scope.field === "apply" || !sends;
  return !/^(GET|HEAD|OPTIONS|\W.*)$/.test(method);
}

const NO_FAIL = { reason: "without `-f`, curl exits 0 even on an HTTP error", hint: "add `-f`" };

/**
 * Models an HTTP fetch, whose output is the response. If `strict`, an HTTP error fails the command and prints nothing.
 */
function fetched(call: ProgramCall, strict: boolean, output: Parameters<typeof withOutputAlways>[1]): ShellExecution[] {
  const question = strict ? ({ kind: "download" } as const) : ({ kind: "weak", advice: NO_FAIL } as const);
  const asked = branchOnNodeState(call.world, call.scope, call.line, { ...question, mayNotAnswer: true });
  if (alwaysPrints(call.line)) return asked.map((world) => withOutput(world, output));
  return (strict ? withOutputOnSuccess : withOutputAlways)(asked, output);
}

/** Models wget, which fails on HTTP errors and saves a file by default. */
const wget: ProgramBehaviour = (call) => {
  const given = optionsGiven(call.args, WGET);
  const target = given.get("O");
  if (given.has("spider") || usesTemporaryFile(call)) return fetched(call, true, EMPTY_VALUE);
  if (target === undefined || !isNowhere(target)) return evaluateAsChange(call);
  return fetched(call, true, target === "/dev/null" ? EMPTY_VALUE : programOutputOf(call));
};

export const DOWNLOAD_BEHAVIOURS: Readonly<Record<string, ProgramBehaviour>> = { curl, wget };
