import { readdirSync, readFileSync } from "node:fs";
import { parse } from "yaml";

type Value = string | readonly Value[] | { readonly [key: string]: Value };

/**
 * A kind of unit, as a file of `test/fixtures/kinds` says it. Each unit of it leaves its version's text on a node that has it, in `/srv/NAME` unless
 * the kind says otherwise.
 */
export interface Kind {
  /** `role:NAME` */
  readonly unit: string;
  /** Where its text stands, in a variable SAYS; left out: it is all of /srv/NAME. */
  readonly file?: string;
  /** What it says `always`, with an option of the fleet, or in a version of some effect: by path; `NODE`, there or in a list, is each that has it. */
  readonly says: Readonly<Record<string, Readonly<Record<string, Value>>>>;
}

export const KINDS: ReadonlyMap<string, Kind> = new Map(
  readdirSync("test/fixtures/kinds")
    .filter((name) => name.endsWith(".yaml"))
    .map((name) => [name.replace(".yaml", ""), kindIn(`test/fixtures/kinds/${name}`)]),
);

function kindIn(path: string): Kind {
  const { unit, file, ...says } = parse(readFileSync(path, "utf8"), { schema: "failsafe" });
  return { unit, says, ...(file === undefined ? {} : { file }) };
}

/** Agents need a unit beside them, which the stories do not know: they keep the laws alone. */
export const AGENT = kindIn("test/invariants/laws/agent.yaml");

export const VARIABLES = kindIn("test/invariants/laws/variables.yaml");

export function kindNamed(name: string): Kind {
  const kind = KINDS.get(name);
  if (kind === undefined) throw new Error(`there is no test/fixtures/kinds/${name}.yaml`);
  return kind;
}

/** `role:a`, `agent:note-a` → `a`; a node's own record names roles so already. */
export const nameOf = (unit: string): string => unit.replace(/^.*[:-]/, "");

/** The words in capitals replaced, in keys too. */
export function filled(value: Value, words: Readonly<Record<string, string>>): Value {
  const inText = (text: string) => text.replace(/NAME|TEXT|VERSION|RUN|NODE/g, (word) => words[word] ?? word);
  if (typeof value === "string") return inText(value);
  if (Array.isArray(value)) return value.map((one) => filled(one, words));
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [inText(key), filled(one, words)]));
}

/** Lists follow each other, and have the same item once. */
export function merged(one: Value | undefined, other: Value): Value {
  if (one === undefined || typeof one === "string" || typeof other === "string") return other;
  if (Array.isArray(one) && Array.isArray(other))
    return [...new Map([...one, ...other].map((item) => [JSON.stringify(item), item])).values()];
  const both: Record<string, Value> = { ...(one as Record<string, Value>) };
  for (const [key, value] of Object.entries(other)) both[key] = merged(both[key], value);
  return both;
}
