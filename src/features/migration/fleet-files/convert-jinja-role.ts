import { roleFilesDirectory } from "../../../desired/layout.ts";
import { contentKeysOf } from "../../../desired/roles/written-keys.ts";
import { isWithin } from "../../../kit/paths.ts";
import { MAX_TEMPLATE_OUTPUT } from "../../../templates/jinja/functions/signature.ts";
import { hasJinja } from "../../../templates/jinja/template.ts";
import { convertJinja } from "./convert-jinja.ts";
import { convertVariables } from "./convert-roster.ts";
import { warnOfLiteralTemplates } from "./literal-templates.ts";
import {
  convertDrain,
  type EarlierRole,
  keepInheritance,
  needsLiteralMark,
  type RoleConversion,
  readText,
  sourcePathOf,
  statesTemplate,
} from "./role-conversion.ts";
import { convertKey, convertMaps, convertTexts, isYamlMap, listOf, withoutKeys, type YamlMap } from "./yaml-values.ts";

/** Converts a role with `syntax: jinja`. It rendered its fields, but content only with `template: true`. */
export function convertJinjaRole(role: EarlierRole): RoleConversion {
  const originals = readTemplates(role);
  const texts = new Map<string, string>();
  for (const [path, text] of originals) {
    const converted = convertJinja(text, false);
    if (converted !== text) texts.set(path, converted);
  }

  // A file that is also shipped as it is would no longer be the same.
  const keepLiteral = (entry: YamlMap): YamlMap => {
    const path = entry.type === "file" && !statesTemplate(entry) ? sourcePathOf(entry, role.name) : undefined;
    const content = path !== undefined && texts.has(path) ? originals.get(path) : undefined;
    return content === undefined ? entry : { ...withoutKeys(entry, "source"), content };
  };

  const settings = convertDrain(convertVariables(withoutKeys(role.source.value, "syntax")));
  const withHealth = convertKey(settings, "health", (health) => convertTexts(health, convertValue));
  const manifest = convertKey(withHealth, "resources", (resources) =>
    convertMaps(resources, (entry) => keepInheritance(convertEntry(keepLiteral(entry), role))),
  );
  return { manifest, texts, diagnostics: warnOfLiteralTemplates(role.source), notes: [], frozen: [] };
}

function convertValue(text: string): string {
  return convertJinja(text, true);
}

function convertEntry(entry: YamlMap, role: EarlierRole): YamlMap {
  const { template, content, source } = contentKeysOf(entry);
  const fields = convertTexts(entry, convertValue) as YamlMap;
  const inline =
    typeof content === "string" ? { content: statesTemplate(entry) ? convertJinja(content, false) : content } : {};

  // Any entry could have the key, also one with nothing to render.
  if (template !== undefined && (content ?? source) === undefined) return withoutKeys(fields, "template");
  return { ...fields, ...inline, ...(needsLiteralMark(entry, role, true) && { template: "false" }) };
}

const INCLUDED = /\{%[-+]?\s*(?:include|import|from|extends)\s+["'](?:\.\/)?([^"']+)/g;

/** Returns the texts of the role's files that may be rendered, by path. */
function readTemplates({ name, source, files }: EarlierRole): ReadonlyMap<string, string> {
  const entries = listOf(source.value.resources).filter(isYamlMap);
  const named = entries.flatMap((entry) => templatePathsOf(entry, name));
  const literal = entries.filter((entry) => !statesTemplate(entry)).map((entry) => sourcePathOf(entry, name));

  // A name with a variable in it may be that of any file that starts alike, and that no entry ships as it is.
  const mayBeNamed = (path: string, written: string): boolean =>
    hasJinja(written)
      ? path.startsWith(written.slice(0, written.indexOf("{"))) && !literal.includes(path)
      : isWithin(path, written);
  const directory = roleFilesDirectory(name);
  const paths = new Set(
    files.paths.filter((path) => path.startsWith(directory) && named.some((written) => mayBeNamed(path, written))),
  );

  const addIncluded = (text: string, from: string): void => {
    for (const [, included = ""] of text.matchAll(INCLUDED))
      paths.add(from.replace(/[^/]*$/, "") + included).add(directory + included);
  };
  for (const { content } of entries.filter(statesTemplate))
    if (typeof content === "string") addIncluded(content, directory);

  const texts = new Map<string, string>();
  for (const path of paths) {
    const text = (files.read(path)?.size ?? 0) > MAX_TEMPLATE_OUTPUT ? undefined : readText(files, path);
    if (text === undefined) continue;
    texts.set(path, text);
    addIncluded(text, path);
  }
  return texts;
}

function templatePathsOf(entry: YamlMap, role: string): readonly string[] {
  const path = sourcePathOf(entry, role);
  if (path === undefined) return [];
  if (statesTemplate(entry)) return [path];
  return [entry.templates ?? []].flat().map((name) => `${path}/${name}`);
}
