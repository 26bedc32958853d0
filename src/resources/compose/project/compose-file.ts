import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  LineCounter,
  type Pair,
  parseAllDocuments,
  type YAMLMap,
} from "yaml";
import { cached } from "../../../kit/cached.ts";
import { falseSpaceHint } from "../../../kit/yaml-text.ts";
import type { ResourceProblem } from "../../contract.ts";
import { type ComposeMap, type ComposeValue, composeMap, type FileProblem, type KeyPath } from "./compose-value.ts";
import { decodeDocument } from "./decode-document.ts";
import { interpolate, type VariableLookup } from "./interpolate.ts";

/** One YAML document of a Compose file, with its variables replaced. */
export interface ComposeDocument {
  readonly value: ComposeMap;
  /** The keys tagged `!reset` or `!override`, which drop what earlier files say. A reset key has no value. */
  readonly replaced: readonly KeyPath[];
  /** Places a problem at a key, or as near to it as the file gets. */
  place(path: KeyPath, problem: FileProblem): ResourceProblem;
  report(path: KeyPath, problem: FileProblem): void;
}

/** Compose takes these from its own environment before it looks into `.env`. */
const AMBIENT_VARIABLE = /^(PATH|HOME|DOCKER_HOST)$/;

/** Scalars, merge keys and duplicate keys are left to `decodeDocument`. */
export const PARSER_OPTIONS = {
  schema: "failsafe",
  resolveKnownTags: false,
  merge: false,
  uniqueKeys: false,
  logLevel: "silent",
  prettyErrors: false,
} as const;

/** Parses a Compose file. `file` is its path in the repository, and its problems are added to `problems`. */
export function readComposeFile(
  { file, text }: { readonly file: string; readonly text: string },
  lookUp: VariableLookup,
  problems: ResourceProblem[],
): readonly ComposeDocument[] {
  const lineCounter = new LineCounter();
  const placeAt = (offset: number, path: KeyPath, { severity, ...problem }: FileProblem): ResourceProblem => {
    const { line, col: column } = lineCounter.linePos(offset);
    const written = text.slice(offset - column + 1, offset + 1000).split("\n", 1)[0] ?? "";
    const mayBeTypo = severity === undefined && problem.code !== "compose-variable";
    const hint = (mayBeTypo && falseSpaceHint(written)) || problem.hint;
    return { ...problem, hint, severity: severity ?? "error", key: path.join("."), place: { file, line, column } };
  };

  return [...parseAllDocuments(text, { ...PARSER_OPTIONS, lineCounter })].flatMap((document): ComposeDocument[] => {
    const place: ComposeDocument["place"] = (path, problem) => placeAt(offsetOf(document, path), path, problem);
    const report: ComposeDocument["report"] = (path, problem) => void problems.push(place(path, problem));
    const [error] = document.errors;
    if (error !== undefined) {
      const hint = text.includes("{{") ? "Fix it, or list the file under templates." : "Fix the file's YAML.";
      problems.push(placeAt(error.pos[0], [], { code: "compose-invalid", message: error.message, hint }));
      return [];
    }

    const { value, replaced, problems: found } = decodeDocument(document);
    for (const { offset, problem } of found) problems.push(placeAt(offset, [], problem));
    if (found.some(({ problem }) => problem.severity === undefined)) return [];
    return [{ value: composeMap(withVariables(value, [], lookUp, report)), replaced, place, report }];
  });
}

function offsetOf(document: Document, path: KeyPath): number {
  let node: unknown = document.contents;
  let offset = 0;
  for (const key of path) {
    if (isAlias(node)) node = node.resolve(document);
    if (!isCollection(node)) break;
    const pair = isMap(node) ? pairsOf(node).get(String(key))?.[0] : undefined;
    node = isMap(node) ? pair?.value : node.get(key, true);
    const written = pair?.key ?? node;
    if (isNode(written)) offset = written.range?.[0] ?? offset;
  }
  return offset;
}

const pairsByKey = new WeakMap<YAMLMap, ReadonlyMap<string, readonly Pair[]>>();

/** A file may have a finding for each of its services, so a map is indexed once. */
function pairsOf(map: YAMLMap): ReadonlyMap<string, readonly Pair[]> {
  return cached(pairsByKey, map, () => Map.groupBy(map.items, ({ key }) => String(key)));
}

function withVariables(
  value: unknown,
  path: KeyPath,
  lookUp: VariableLookup,
  report: ComposeDocument["report"],
): ComposeValue {
  if (value === null || value === undefined) return null;
  if (Array.isArray(value)) return value.map((item, index) => withVariables(item, [...path, index], lookUp, report));
  if (typeof value === "object")
    return Object.fromEntries(
      Object.entries(value).map(([key, member]) => [key, withVariables(member, [...path, key], lookUp, report)]),
    );

  const { text, missing, isMalformed } = interpolate(String(value), (name) => {
    if (!AMBIENT_VARIABLE.test(name)) return lookUp(name);
    const hint = `Write its value, or $$${name} for the container's own variable.`;
    report(path, { code: "compose-variable", message: `${name} depends on who runs Compose`, hint });
    return "";
  });

  if (isMalformed)
    report(path, {
      code: "compose-variable",
      message: "a variable in braces is malformed",
      hint: "Write $$ for a dollar sign.",
    });

  for (const name of new Set(missing))
    report(path, {
      code: "compose-variable",
      message: `${name} is not set`,
      hint: missingVariableHint(name),
      about: name,
    });
  return text;
}

function missingVariableHint(name: string): string {
  return `Add it to the stack's env, give it a default as in \${${name}:-}, or write $$${name} for the container's own variable.`;
}
