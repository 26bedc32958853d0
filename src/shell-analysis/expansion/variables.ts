import { constantValue, EMPTY_VALUE, NODE_DEPENDENT_VALUE, type ShellValue } from "../world/value.ts";
import type { ShellExecution } from "../world/world.ts";

const path: ShellValue = { text: undefined, source: "environment", filled: true, path: true };
const word: ShellValue = { text: undefined, source: "environment", filled: true };

/** The variables that are always set, either by rollcall for each step or by the login environment. */
const ALWAYS_SET: Readonly<Record<string, ShellValue>> = {
  PARCEL: word,
  PAYLOAD: path,
  STATE: path,
  NODE: word,
  ROUND_START: word,
  HOME: path,
  PWD: path,
  SHELL: path,
  PATH: word,
  USER: word,
  LOGNAME: word,
  PPID: word,
  $: word,
  "0": word,
};

/** The variables that bash sets automatically and sh does not. */
export const BASH_VARIABLES: ShellExecution["variables"] = new Map<string, ShellValue>([
  ["HOSTNAME", { ...NODE_DEPENDENT_VALUE, filled: true, origin: "$HOSTNAME" }],
  ...["UID", "EUID", "RANDOM", "SECONDS", "OSTYPE", "BASH_VERSION"].map(
    (name) => [name, { ...word, origin: `$${name}` }] as const,
  ),
]);

/** Returns the value of `$name`. If `quoted`, the value is not subject to word splitting. */
export function variableValue(world: ShellExecution, name: string, quoted: boolean): ShellValue {
  const special = specialValue(world, name);
  if (special !== undefined) return special;
  const value = /^[1-9]$/.test(name) ? positional(world, Number(name)) : world.variables.get(name);
  if (value !== undefined) return { ...value, splits: !quoted && maySplit(value) };
  const known = ALWAYS_SET[name];
  if (known !== undefined) return { ...known, origin: `$${name}` };
  return { ...(world.sourced ? { ...NODE_DEPENDENT_VALUE, origin: `$${name}` } : EMPTY_VALUE), splits: !quoted };
}

function specialValue(world: ShellExecution, name: string): ShellValue | undefined {
  switch (name) {
    case "?":
      return world.status === "failed"
        ? { text: undefined, source: "fact", nonzero: true, filled: true, origin: "$?" }
        : constantValue(String(world.status));
    case "!":
      return { text: undefined, source: "environment", filled: true, job: world.lastJob, origin: "$!" };
    case "#":
      return world.positional.some(isSeveral)
        ? { ...NODE_DEPENDENT_VALUE, filled: true, origin: "$#" }
        : constantValue(String(world.positional.length));
    case "@":
    case "*":
      return world.positional[0] ?? { ...EMPTY_VALUE, splits: true };
    default:
      return undefined;
  }
}

/** Returns a positional parameter. Its value is unknown if it comes at or after a word that may expand to several. */
function positional({ positional: words }: ShellExecution, number: number): ShellValue | undefined {
  const several = words.slice(0, number).find(isSeveral);
  return several === undefined ? words[number - 1] : { ...several, origin: `$${number} of ${several.origin}` };
}

/** Returns whether an unknown value may expand to several words, as `$(…)` or a glob can. */
const isSeveral = ({ text, splits, pattern }: ShellValue): boolean => text === undefined && Boolean(splits || pattern);

function maySplit(value: ShellValue): boolean {
  if (value.text === undefined) return !value.nonzero && !value.temporary;
  return value.text === "" || /\s/.test(value.text);
}
