import { isMap, isScalar } from "yaml";
import { readDraft, readRoleEntry } from "../../desired/draft.ts";
import { findYamlPair, formatYamlString, parseYamlRoot, replaceValue } from "../../desired/edit/yaml-text.ts";
import { roleFilesDirectory, roleManifestPath } from "../../desired/layout.ts";
import { isTypedWord } from "../../desired/schema/variables.ts";
import { ReleaseError } from "../../model/release-error.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import {
  listWrittenStacks,
  readDotenvValue,
  replaceDotenvValue,
  type WrittenStack,
} from "../../resources/compose/written-stacks.ts";

export const TEMPLATE_SYNTAX = /\{[{%#]/;

interface Assignment {
  readonly role: string;
  readonly stacks: readonly WrittenStack[];
  readonly name: string;
  readonly value: string;
}

/** Returns the write that sets a value in the one place where a role declares it: `vars`, or a stack's `env` or `.env`. */
export function setValue(files: DesiredFiles, assignment: Assignment): FileWrite {
  const { role, stacks, name } = assignment;
  const inVars = editManifest(files, ["vars"], assignment) ?? [];
  const inStacks = stacks.flatMap(
    (stack) =>
      editManifest(files, ["resources", stack.index, "env"], assignment) ?? editDotenv(files, stack, assignment),
  );

  const [write, other] = [...inVars, ...inStacks];
  if (write === undefined)
    throw new ReleaseError(`the role ${role} declares no plain value ${name}`, {
      code: "release-variable",
      hint: `check the name, or declare it in ${roleManifestPath(role)}, under vars or a stack's env. Secrets, expressions and YAML anchors are not replaced`,
    });
  if (other !== undefined)
    throw new ReleaseError(`the role ${role} declares ${name} in several places`, {
      code: "release-variable",
      hint: "declare it once under vars, or choose a stack with --stack",
    });
  if (inVars.length > 0 && isSetInRoster(files, name))
    throw new ReleaseError(`the roster also sets ${name}, which would override the value of the role ${role}`, {
      code: "release-variable",
      hint: "remove it from the vars of the fleet, its groups and nodes, or give the role's variable another name",
    });
  return write;
}

/** Reads the value that {@link setValue} would replace, or returns undefined if the role declares none. */
export function readValue(
  files: DesiredFiles,
  { role, stack }: { readonly role: string; readonly stack: string | null },
  name: string,
): string | undefined {
  const manifest = readRoleEntry(files, role).value?.source.value;
  const readKey = (map: unknown): string | undefined =>
    Object.hasOwn(Object(map), name) ? String(Object(map)[name]) : undefined;

  const stacks = listWrittenStacks(manifest?.resources).filter((written) => stack === null || written.name === stack);
  const inStacks = stacks.map(
    (written) =>
      readKey(Object(manifest?.resources)[written.index].env) ??
      readDotenvValue(readText(files, dotenvPathOf(role, written)), name),
  );
  return [readKey(manifest?.vars), ...inStacks].find((value) => value !== undefined && !TEMPLATE_SYNTAX.test(value));
}

function dotenvPathOf(role: string, { source }: WrittenStack): string {
  return `${roleFilesDirectory(role)}${source}/.env`;
}

/** Returns null if the map at `keys` lacks the name, and no write if its value cannot be replaced. */
function editManifest(
  files: DesiredFiles,
  keys: readonly (string | number)[],
  { role, name, value }: Assignment,
): readonly FileWrite[] | null {
  const path = roleManifestPath(role);
  const before = readText(files, path);
  const map = parseYamlRoot(before)?.getIn(keys);
  if (map === undefined) return null;
  if (!isMap(map)) return [];

  const pair = findYamlPair(map, name);
  if (pair === undefined) return map.has("<<") ? [] : null;

  const isPlain = isScalar(pair.value) && !TEMPLATE_SYNTAX.test(String(pair.value.value));
  // The declaration decides the type, because a tag such as 1234567 only happens to look like a number.
  const isTyped = keys[0] === "vars" && isTypedWord(String(pair.value)) && isTypedWord(value);
  const text = isPlain ? replaceValue(before, pair, value, isTyped ? value : formatYamlString(value)) : null;
  return text === null ? [] : [{ path, text }];
}

function editDotenv(files: DesiredFiles, stack: WrittenStack, { role, name, value }: Assignment): readonly FileWrite[] {
  const path = dotenvPathOf(role, stack);
  const text = replaceDotenvValue(readText(files, path), name, value);
  return text === null ? [] : [{ path, text }];
}

function readText(files: DesiredFiles, path: string): string {
  return new TextDecoder().decode(files.read(path)?.bytes() ?? new Uint8Array());
}

function isSetInRoster(files: DesiredFiles, name: string): boolean {
  const { fleet, groups, nodes } = readDraft(files);
  return [fleet, ...groups, ...nodes].some((entry) => Object.hasOwn(Object(entry?.source.value.vars), name));
}
