import { roleFilesDirectory } from "../../../desired/layout.ts";
import { contentKeysOf, isTemplateName } from "../../../desired/roles/written-keys.ts";
import type { Diagnostic } from "../../../kit/diagnostic.ts";
import { decodeUtf8 } from "../../../kit/text.ts";
import { listedSourceOf } from "../../../model/desired-paths.ts";
import { boolean } from "../../../model/scalar.ts";
import type { YamlSource } from "../../../model/yaml/read-yaml.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { NodeValues } from "./simple-to-jinja.ts";
import type { YamlMap } from "./yaml-values.ts";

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
  return content === undefined ? undefined : decodeUtf8(content.bytes());
}

/** Version 3 renders inline content, and a source whose name says so, unless the entry has `template: false`. */
export function becomesTemplate(entry: YamlMap, isComputed: (text: string) => boolean): boolean {
  const { template, content, source } = contentKeysOf(entry);
  if (template !== undefined) return false;
  if (typeof content === "string") return isComputed(content);

  const mayEndSo = typeof source === "string" && isComputed(source) && /[}%#]\}(\.?j)?2?$/.test(source);
  return isTemplateName(source) || mayEndSo;
}
