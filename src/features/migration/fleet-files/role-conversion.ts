import { roleFilesDirectory } from "../../../desired/layout.ts";
import { MEMORY_LIMIT } from "../../../desired/limits.ts";
import { DRAIN_COMMANDS } from "../../../desired/roles/drain-commands.ts";
import { contentKeysOf, isTemplateName, writtenTypeOf } from "../../../desired/roles/written-keys.ts";
import type { Diagnostic } from "../../../kit/diagnostic.ts";
import { decodeUtf8 } from "../../../kit/text.ts";
import { listedSourceOf } from "../../../model/desired-paths.ts";
import { boolean } from "../../../model/scalar.ts";
import type { YamlSource } from "../../../model/yaml/read-yaml.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { hasJinja } from "../../../templates/jinja/template.ts";
import type { NodeValues } from "./node-values.ts";
import { literalToJinja } from "./simple-to-jinja.ts";
import { convertKey, convertTexts, isYamlMap, listOf, type YamlMap } from "./yaml-values.ts";

/** A role of version 2, as it is stored. */
export interface EarlierRole {
  readonly name: string;
  readonly source: YamlSource;
  readonly files: DesiredFiles;
  readonly valuesOf: NodeValues;
}

export interface RoleConversion {
  readonly manifest: YamlMap;
  /** The new text of those of the role's files that change, by path. */
  readonly texts: ReadonlyMap<string, string>;
  readonly diagnostics: readonly Diagnostic[];
  /** What a person who migrates the role should know. */
  readonly notes: readonly string[];
  /** See `JinjaText.frozen`. */
  readonly frozen: readonly string[];
}

export function statesTemplate(entry: YamlMap): boolean {
  return boolean.safeParse(contentKeysOf(entry).template).data === true;
}

/** Returns the listed path of the file or directory that an entry ships. */
export function sourcePathOf(entry: YamlMap, role: string): string | undefined {
  const { source } = contentKeysOf(entry);
  return typeof source === "string" ? roleFilesDirectory(role) + listedSourceOf(entry, source) : undefined;
}

export function readText(files: DesiredFiles, path: string): string | undefined {
  const content = files.read(path);
  return content === undefined || content.size > MEMORY_LIMIT ? undefined : decodeUtf8(content.bytes());
}

/**
 * Returns whether an entry needs `template: false` to ship the same bytes. Version 3 renders inline content and a source that
 * ends in `.j2`, and asks about such a file in a directory. `wasRendered` says whether its fields may be computed.
 */
export function needsLiteralMark(entry: YamlMap, role: EarlierRole, wasRendered: boolean): boolean {
  const { template, content, source } = contentKeysOf(entry);
  if (template !== undefined) return false;
  if (typeof content === "string") return hasJinja(content);

  const isComputed = wasRendered && typeof source === "string" && hasJinja(source);
  const mayEndSo = isComputed && /[}%#]\}(\.?j)?2?$/.test(source);
  return isTemplateName(source) || mayEndSo || shipsTemplateNames(entry, role, isComputed);
}

/** Version 2 never rendered the commands of a drain. */
export function convertDrain(manifest: YamlMap): YamlMap {
  const keepLiteral = (drain: YamlMap, key: string): YamlMap =>
    convertKey(drain, key, (command) => convertTexts(command, literalToJinja));
  return convertKey(manifest, "drain", (drain) =>
    isYamlMap(drain) ? DRAIN_COMMANDS.reduce(keepLiteral, drain) : drain,
  );
}

function shipsTemplateNames(entry: YamlMap, { name, files }: EarlierRole, isComputed: boolean): boolean {
  const source = sourcePathOf(entry, name);
  if (source === undefined || writtenTypeOf(entry)?.composite === undefined) return false;

  const start = isComputed ? source.slice(0, source.indexOf("{")) : `${source}/`;
  const rendered = listOf(entry.templates).map((template) => `${source}/${template}`);
  return files.paths.some((path) => path.startsWith(start) && isTemplateName(path) && !rendered.includes(path));
}

/** A bridged role of version 2 got only the variables that it listed. Any other variable would make it run again. */
export function keepInheritance(entry: YamlMap): YamlMap {
  const inheritsByDefault = writtenTypeOf(entry)?.templating?.readVariables !== undefined && !("inherit_vars" in entry);
  return inheritsByDefault ? { ...entry, inherit_vars: "false" } : entry;
}
