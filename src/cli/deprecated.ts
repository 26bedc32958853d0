import { type Command, Option } from "commander";
import { originalEnvironment } from "../adapters/system/environment.ts";
import { formatCommand } from "../model/next-step.ts";
import { collectOption } from "./options.ts";

/** The options of a command that has moved. Its former spelling works as before, but no help or completion offers it. */
export const FORMER_SPELLING = { hidden: true } as const;

/** Adds the hidden, deprecated flags of `node add` and `node set` from the first release. */
export function addDeprecatedNodeFlags(command: Command): void {
  const flags: readonly (readonly [option: Option, instead: string])[] = [
    [new Option("--enabled <boolean>"), formatCommand("node down", "NODE", "--reason", "…")],
    [new Option("--state <state>"), formatCommand("node remove", "NODE")],
    [new Option("--profile <profile>").argParser(collectOption), "profiles+=NAME"],
  ];
  for (const [option, instead] of flags)
    command.addOption(option.hideHelp()).on(`option:${option.name()}`, () => warn(`--${option.name()}`, instead));
}

/**
 * Reads a deprecated environment variable and warns if it is set. An empty value, which workflows pass for a missing
 * input, counts as unset.
 */
export function deprecatedVariable(name: string, instead: string): string | undefined {
  const value = originalEnvironment()[name]?.trim() || undefined;
  if (value !== undefined) warn(name, instead);
  return value;
}

function warn(name: string, instead: string): void {
  process.stderr.write(`warning: ${name} is deprecated; use ${instead}\n`);
}
