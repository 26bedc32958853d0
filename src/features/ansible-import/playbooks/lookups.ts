import { baseName } from "../../../kit/paths.ts";
import { isSecretName } from "../../../model/secret/secret-names.ts";
import { escapeJinjaTags } from "../../../templates/jinja/escape-tags.ts";
import type { TemplateValue } from "../../../templates/jinja/value.ts";
import { isEncrypted } from "../inventory/inventory.ts";
import { findJinjaTags, type PlacedToken, splitAtOutputTags, wholeExpression } from "./jinja-tags.ts";
import type { AnsibleProject, FoundFile } from "./project.ts";
import type { FilePart } from "./secret-search.ts";
import { containsJinja, toJinjaExpression } from "./values.ts";

/** What a lookup needs from the task that contains it. */
export interface LookupScope {
  readonly project: AnsibleProject;
  /** The directories of the enclosing roles, innermost first, followed by the playbook's directory. */
  readonly directories: readonly string[];
  settled(text: string): string;
  /** Adds a role variable with a translated value, and returns its name. */
  define(name: string, value: TemplateValue): string;
  /** The same for an untranslated value. */
  translate(name: string, value: string): string;
}

/** A computed name puts every file that it may mean into the role's variables. */
const MAX_LOOKUP_BYTES = 200_000;

/** Replaces the `file` and `template` lookups of a tag with variables, if their files are part of the project. */
export function inlineLookups(tag: string, scope: LookupScope): string {
  const tokens = tag.includes("lookup") ? (findJinjaTags(tag)[0]?.tokens ?? []) : [];
  let result = tag;

  // Later calls are replaced first, so that the offsets of the others stay valid.
  for (const [index, { text, start }] of [...tokens.entries()].reverse()) {
    const [opening, plugin, comma] = tokens.slice(index + 1, index + 4).map((token) => token.text.replaceAll('"', "'"));
    if (text !== "lookup" || opening !== "(" || comma !== ",") continue;
    const argument = readName(tag, tokens.slice(index + 4));
    const read = plugin === "'file'" ? fileLookup : plugin === "'template'" ? templateLookup : undefined;
    const code = argument && read?.(scope.settled(withDirectories(argument.name, scope.directories)), scope);
    if (argument !== undefined && code !== undefined)
      result = result.slice(0, start) + code + result.slice(argument.end);
  }
  return result;
}

/** Reads a last argument such as `'keys/' + item` as the template `keys/{{ item }}`, and finds the end of its call. */
function readName(tag: string, tokens: readonly PlacedToken[]): { name: string; end: number } | undefined {
  let name = "";
  let depth = 0;
  let first = 0;
  for (const [index, { text, start, end }] of tokens.entries()) {
    if (text === "lookup" || (depth === 0 && /^(,|if|or|and)$/.test(text))) return undefined;
    if (depth === 0 && /^[+~)]$/.test(text)) {
      const code = tag.slice(tokens[first]?.start, start).trim();
      name += index === first + 1 && tokens[first]?.kind === "string" ? code.slice(1, -1) : `{{ ${code} }}`;
      if (text === ")") return { name, end };
      first = index + 1;
    }
    depth += Number(/^[([{]$/.test(text)) - Number(/^[)\]}]$/.test(text));
  }
  return undefined;
}

function withDirectories(name: string, directories: readonly string[]): string {
  return name.replace(
    /^\{\{\s*(role_path|playbook_dir)\s*\}\}/,
    (tag, variable) => directories.at(variable === "role_path" ? 0 : -1) ?? tag,
  );
}

function searchPath({ directories }: LookupScope, kind: "files" | "templates"): readonly string[] {
  return directories.flatMap((directory) => [`${directory}/${kind}`, directory]);
}

function variableName(prefix: string, path: string): string {
  return `${prefix}_${baseName(path.replace(/\/$/, "")).replace(/\W+/g, "_")}`.replace(/_+$/, "");
}

/** Returns the places at which a file is suspected. `name` is what the lookup calls it. */
function suspectedIn({ suspects }: AnsibleProject, { name, path }: FoundFile): readonly FilePart[] {
  const whole = isSecretName(name) || /\.key$/.test(name) ? suspects.asWhole(path) : [];
  return whole.length > 0 ? whole : suspects.inLines(path);
}

function isSecretFile(project: AnsibleProject, file: FoundFile): boolean {
  return isEncrypted(project.text(file.path)) || suspectedIn(project, file).length > 0;
}

function fileLookup(name: string, scope: LookupScope): string | undefined {
  if (containsJinja(name)) return computedFileLookup(name, scope);

  const { project } = scope;
  const path = project.find(searchPath(scope, "files"), name);
  if (path === undefined || project.source.kind(path) !== "file") return undefined;

  const text = project.text(path).trimEnd();
  const shown = name.startsWith("/") ? project.shown(path) : name;
  const file = { name: shown, path };
  const places = isEncrypted(text) ? [] : project.shownParts(suspectedIn(project, file));
  const value = isSecretFile(project, file)
    ? project.secrets.reference(shown, `${project.shown(path)}, without final whitespace`, places)
    : escapeJinjaTags(text);
  return scope.define(variableName("file", name), value);
}

/** Returns an access to a map of all files that fit a computed name in a fixed directory. */
function computedFileLookup(name: string, scope: LookupScope): string | undefined {
  const { project } = scope;
  const directory = (splitAtOutputTags(name)[0] ?? "").replace(/[^/]*$/, "");
  if (directory === "" || name.includes("{%")) return undefined;

  const found = project
    .candidates(searchPath(scope, "files"), name)
    .map((file) => ({ ...file, name: file.name.slice(directory.length) }));
  const files = found.map((file) => [file.name, project.text(file.path).trimEnd()] as const);
  const size = files.reduce((sum, [, text]) => sum + text.length, 0);
  if (files.length === 0 || size > MAX_LOOKUP_BYTES || found.some((file) => isSecretFile(project, file)))
    return undefined;

  const map = Object.fromEntries(files.map(([file, text]) => [file, escapeJinjaTags(text)]));
  return `${scope.define(variableName("files", directory), map)}[${toJinjaExpression(name.slice(directory.length))}]`;
}

/** Makes a template the value of a variable, unless it uses something that works only in a file. */
function templateLookup(name: string, scope: LookupScope): string | undefined {
  const { project } = scope;
  const path = containsJinja(name) ? undefined : project.find(searchPath(scope, "templates"), name);
  if (path === undefined || project.source.kind(path) !== "file") return undefined;
  const text = project.text(path);
  const needsFile = findJinjaTags(text).some(({ code }) => /\\|\blookup\b|^(include|import|from|extends)\b/.test(code));
  if (
    needsFile ||
    text.startsWith("#jinja2:") ||
    wholeExpression(text) !== undefined ||
    isSecretFile(project, { name, path })
  )
    return undefined;
  return scope.translate(variableName("template", name), text);
}
