import type { ShippedFiles } from "../contract.ts";
import { roleTasks } from "./analyze-role.ts";
import { mapOrEmpty, readAnsibleDocument } from "./role-tasks.ts";

const PASSWORD_LOOKUP =
  /(?<![\w.])(?:lookup|query|q)\s*\(\s*["'](?:ansible\.(?:builtin|legacy)\.)?password["']\s*,(?=(.{1,300}))/gs;

const ASSIGNMENT = /\{%-?\s*set\s+(\w+)\s*=(.{1,300}?)%\}/g;

/** These variables name directories of the play, which exists only during one run. */
const PLAY_DIRECTORIES: ReadonlySet<string> = new Set(["playbook_dir", "role_path", "inventory_dir", "inventory_file"]);

const MAX_VARIABLES = 50;

/**
 * Returns the beginning of each path at which a `password` lookup stores its value inside the play, so that every run
 * generates another one. `variables` are those that the manifest passes.
 */
export function lostPasswordFiles(
  files: ShippedFiles,
  expressions: string,
  variables: Readonly<Record<string, unknown>>,
): readonly string[] {
  if (!expressions.includes("password")) return [];

  const definitions: readonly Readonly<Record<string, unknown>>[] = [
    Object.fromEntries([...expressions.matchAll(ASSIGNMENT)].map(([, name, value]) => [name, `{{ ${value} }}`])),
    ...roleTasks(files).flatMap(({ module, args }) => (module.endsWith("set_fact") ? [args] : [])),
    ...roleTasks(files).map(({ keywords }) => mapOrEmpty(keywords.vars)),
    variables,
    ...["vars", "defaults"].flatMap((directory) =>
      files.flatMap(({ name, content }) =>
        name.split("/")[1] === directory ? [mapOrEmpty(readAnsibleDocument(content)?.value)] : [],
      ),
    ),
  ];
  const lookUp = (name: string): unknown => definitions.find((values) => Object.hasOwn(values, name))?.[name];

  const inLookups = [...expressions.matchAll(PASSWORD_LOOKUP)]
    .map(([, term = ""]) => argumentsOf(term))
    .filter((term) => !/\bseed\s*=/.test(term))
    .map((term) => `{{ ${term}`);
  const inLoops = roleTasks(files).flatMap(({ keywords }) => [keywords.with_password ?? []].flat().map(String));
  const paths = [...inLookups, ...inLoops].flatMap((term) => pathInPlay(term, lookUp, new Set()) ?? []);
  return [...new Set(paths)].filter((path) => !files.some(({ name }) => name === `./${path}`));
}

/** Cuts the text after a lookup's name at the parenthesis that closes the call. */
function argumentsOf(rest: string): string {
  let depth = 0;
  for (const { 0: token, index } of rest.matchAll(/"[^"]*"|'[^']*'|[()]/g)) {
    if (token === "(") depth++;
    if (token === ")" && depth-- === 0) return rest.slice(0, index);
  }
  return rest;
}

/** Returns the start of a path that is known to be inside the play, and otherwise null. `seen` ends cycles. */
function pathInPlay(template: string, lookUp: (name: string) => unknown, seen: Set<string>): string | null {
  const expression = /^\s*\{\{-?[\s([]*(.*)/s.exec(template)?.[1];
  if (expression === undefined) return /^[^/~{\s][^{\s]*/.exec(template)?.[0] ?? null;

  const literal = /^(["'])(.*?)\1/s.exec(expression)?.[2];
  if (literal !== undefined && !/^(%s|\{\d?\}|\/?$)/.test(literal)) return pathInPlay(literal, lookUp, seen);

  const host = /^inventory_hostname\w*/.exec(expression)?.[0];
  if (host !== undefined) return `{{ ${host} }}`;

  // The first name with a known value decides. Those before it are functions, or are replaced by a default.
  for (const { 0: reference, index } of expression.matchAll(/\w+(?:\.\w+|\[["']\w+["']\])*/g)) {
    const [name = "", ...keys] = reference.match(/\w+/g) ?? [];
    const directory = [name, ...keys].find((key) => PLAY_DIRECTORIES.has(key));
    if (directory !== undefined) return `{{ ${directory} }}`;
    const value = keys.reduce((map, key) => (typeof map === "string" ? map : mapOrEmpty(map)[key]), lookUp(name));
    if (typeof value !== "string" || seen.has(reference) || seen.size > MAX_VARIABLES) continue;
    const path = pathInPlay(value, lookUp, seen.add(reference));
    // Further on, a relative value may be just the file's name.
    if (index === 0 || PLAY_DIRECTORIES.has(path?.slice(3, -3) ?? "")) return path;
  }
  return null;
}
