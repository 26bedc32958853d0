import { readdirSync, readFileSync } from "node:fs";
import { parse } from "yaml";

type Value = string | readonly Value[] | { readonly [key: string]: Value };

/**
 * A kind of unit, as defined by a file in `test/fixtures/kinds`. Each unit writes its version's text to its nodes, in
 * `/srv/NAME` unless the kind sets another file.
 */
export interface Kind {
  /** The pattern of the unit's name, such as `role:NAME`. */
  readonly unit: string;
  /** The file that holds the text in a variable `SAYS`. By default, the text is the whole of /srv/NAME. */
  readonly file?: string;
  /**
   * File fragments by condition (`always`, a fleet option or a version's effect) and path. `NODE` expands to each node
   * that has the unit.
   */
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

/** Agents need a prerequisite unit that the stories do not model, so only the invariant search covers them. */
export const AGENT = kindIn("test/invariants/laws/agent.yaml");

export const VARIABLES = kindIn("test/invariants/laws/variables.yaml");

export const COMPOSE = kindIn("test/invariants/laws/compose.yaml");

/** The same stack, with its files outside the role. */
export const REFERENCED_COMPOSE: Kind = JSON.parse(
  JSON.stringify(COMPOSE)
    .replaceAll("host-roles/NAME/files/stack/", "stacks/NAME/")
    .replace('"source":"stack"', '"source":"/stacks/NAME"'),
);

export function kindNamed(name: string): Kind {
  const kind = KINDS.get(name);
  if (kind === undefined) throw new Error(`there is no test/fixtures/kinds/${name}.yaml`);
  return kind;
}

/** Returns `a` for `role:a` or `agent:note-a`, which is how a node's own state file names roles. */
export const nameOf = (unit: string): string => unit.replace(/^.*[:-]/, "");

/** Replaces the uppercase placeholders in values and keys. */
export function filled(value: Value, words: Readonly<Record<string, string>>): Value {
  const inText = (text: string) =>
    text.replace(/PUTBACK|SOURCE|NAME|TEXT|VERSION|RUN|NODE/g, (word) => words[word] ?? word);
  if (typeof value === "string") return inText(value);
  if (Array.isArray(value)) return value.map((one) => filled(one, words));
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [inText(key), filled(one, words)]));
}

/** Merges deeply. Lists are concatenated without duplicates. */
export function merged(one: Value | undefined, other: Value): Value {
  if (one === undefined || typeof one === "string" || typeof other === "string") return other;
  if (Array.isArray(one) && Array.isArray(other))
    return [...new Map([...one, ...other].map((item) => [JSON.stringify(item), item])).values()];
  const both: Record<string, Value> = { ...(one as Record<string, Value>) };
  for (const [key, value] of Object.entries(other)) both[key] = merged(both[key], value);
  return both;
}

/** The same without a published port, so that a node can have several. */
export const PORTLESS_COMPOSE: Kind = JSON.parse(
  JSON.stringify(COMPOSE).replace('"ports":["127.0.0.1:3001:8000"],', "").replace('"start_first":["web"],', ""),
);
