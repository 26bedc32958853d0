import { existsSync, readFileSync } from "node:fs";
import { parse } from "yaml";
import { RESOURCE_CATALOGUE } from "../../../src/resources/index.ts";

export type Resources = readonly Readonly<Record<string, unknown>>[];

/** One way to use a resource type, from `test/fixtures/cases/pairs/<type>.yaml`. README.md lists the placeholders. */
export interface Shape {
  readonly type: string;
  readonly name: string;
  /** It needs a container engine, so its meetings run in `test/slow/compose`. */
  readonly needsEngine?: "true";
  /** What it puts at its path. */
  readonly occupies?: "file" | "directory";
  /** Its path, if the type decides that. Otherwise the meeting does. */
  readonly path?: string;
  /** A file that it puts into its directory. */
  readonly contains?: string;
  readonly provides?: "account" | "group" | "service";
  /** It removes the undeclared entries of its directory. */
  readonly purges?: "true";
  readonly removalTakesContent?: "true";
  /** Paths that start with one of these may differ after a rollback, as docs/reference/rollback.md says. */
  readonly keptByRollback?: string | readonly string[];
  /** Shell that prepares the node, and prints one line for each version. */
  readonly setup?: string;
  /** Files below the role's `files/`. */
  readonly files?: Readonly<Record<string, string>>;
  readonly declare: Resources;
  /** Defaults to `declare` with `state: absent`. */
  readonly remove?: Resources;
  /** Shell that succeeds if the declared version is on the node. */
  readonly holds: string;
  /** Shell that prints the state that is not in files. */
  readonly look?: string;
  /** The file that gets a hand edit. */
  readonly edits?: string;
  /** Shell that cleans up for the next meeting. */
  readonly reset?: string;
}

/** Loads the shapes of every type. A type needs a case file if a role can point it at a path, an account or a service. */
export function loadShapes(): readonly Shape[] {
  return RESOURCE_CATALOGUE.flatMap(({ type, file, accounts, provides, service }) => {
    const path = `test/fixtures/cases/pairs/${type}.yaml`;
    if (!(file || accounts || provides || service || existsSync(path))) return [];

    const text = readFileSync(path, "utf8");
    return (parse(text, { schema: "failsafe" }) as Shape[]).map((shape) => ({ ...shape, type }));
  });
}

/** Replaces each `_KEY_` in the shape by its value. */
export function filled<Value>(shape: Value, values: Readonly<Record<string, string>>): Value {
  const placeholder = new RegExp(`_(${Object.keys(values).join("|")})_`, "g");
  return JSON.parse(JSON.stringify(shape).replace(placeholder, (_all, key) => values[key] ?? ""));
}

export function uses(shape: Shape, placeholder: string): boolean {
  return JSON.stringify(shape.declare).includes(`_${placeholder}_`);
}
