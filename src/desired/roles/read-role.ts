import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { DesiredFiles } from "../../ports.ts";
import type { Declared, ResourceType } from "../../resources/contract.ts";
import { RESOURCE_CATALOGUE } from "../../resources/index.ts";
import { knownDigests } from "../checked-files.ts";
import { problemAt } from "../problem-at.ts";
import { type Checked, checkAgainst } from "../schema/check.ts";
import { didYouMean } from "../schema/nearest.ts";
import { type RoleKeys, roleSchema } from "../schema/role.ts";
import { shippedContent } from "../shipped-content.ts";
import type { YamlSource } from "../yaml/read-yaml.ts";
import type { YamlValue } from "../yaml/values.ts";
import { expandComposites } from "./expand-composites.ts";

/** A manifest as its file has it. */
export interface RoleFile extends Omit<RoleKeys, "resources"> {
  /** The resources without errors of their own. */
  readonly resources: readonly PlacedResource[];
  /** False when some resource was left out: then what is not here may still be meant. */
  readonly complete: boolean;
}

export interface PlacedResource {
  /** Its place in the file's list. */
  readonly index: number;
  readonly declared: Declared;
}

const TYPES = new Map<string, ResourceType>(
  RESOURCE_CATALOGUE.map((type) => [type.type, type as unknown as ResourceType]),
);

/** What the manifest alone says: plain JSON, the same for the same text. */
export interface RoleManifest extends Omit<RoleFile, "resources"> {
  readonly resources: readonly (Pick<PlacedResource, "index"> & Pick<Declared, "record" | "only">)[];
}

export function readManifest(source: YamlSource): Checked<RoleManifest> {
  const top = checkAgainst(roleSchema, source.value, source);
  const diagnostics: Diagnostic[] = [...top.diagnostics];
  const written = source.value.resources;
  const list: readonly YamlValue[] = Array.isArray(written) ? written : [];
  const resources = list.flatMap((value, index) => {
    const read = readResource(source, index, value);
    diagnostics.push(...read.diagnostics);
    return read.value ?? [];
  });
  if (top.value === null) return { value: null, diagnostics };
  return { value: { ...top.value, resources, complete: resources.length === list.length }, diagnostics };
}

function readResource(source: YamlSource, index: number, value: YamlValue): Checked<RoleManifest["resources"][number]> {
  const path = ["resources", index];
  const type = typeOf(source, path, value);
  if ("code" in type) return { value: null, diagnostics: [type] };
  const { value: written, diagnostics } = checkAgainst(type.schema, value, source, path);
  if (written === null) return { value: null, diagnostics };
  const { only, ...record } = written as typeof written & Pick<Declared, "only">;
  return { value: { index, record, ...(only === undefined ? {} : { only }) }, diagnostics: [] };
}

/** Of manifests that ship no file: several states share them. */
export const alone = new WeakMap<RoleManifest, RoleFile>();

/** With the files that it ships. `role` is the file's stem: they lie in the folder of that name. */
export function withShippedFiles(
  manifest: RoleManifest,
  source: YamlSource,
  role: string,
  files: DesiredFiles,
): { readonly value: RoleFile; readonly diagnostics: readonly Diagnostic[] } {
  const known = alone.get(manifest);
  if (known !== undefined) return { value: known, diagnostics: [] };
  const diagnostics: Diagnostic[] = [];
  const expanded = expandComposites(manifest.resources, role, files, ({ index }, problem) =>
    diagnostics.push(problemAt(source, ["resources", index, "source"], "value", problem)),
  );
  const resources = expanded.flatMap(({ index, record, only }): PlacedResource[] => {
    const { content, problem } = shippedContent(record, role, files);
    if (problem === null)
      return [{ index, declared: { role, record, content, ...(only === undefined ? {} : { only }) } }];
    diagnostics.push(problemAt(source, ["resources", index, "source"], "value", problem));
    return [];
  });
  const complete = manifest.complete && diagnostics.length === 0;
  const value = { ...manifest, resources, complete };
  if (manifest.resources.every(({ record }) => !("source" in record))) {
    alone.set(manifest, value);
    const digests = knownDigests.get(manifest);
    if (digests !== undefined) knownDigests.set(value, digests);
  }
  return { value, diagnostics };
}

/** The type that reads a resource, or why there is none. */
function typeOf(source: YamlSource, path: (string | number)[], value: YamlValue): ResourceType | Diagnostic {
  const at = (part: "key" | "value", key: string[], code: string, message: string, hint: string): Diagnostic =>
    problemAt(source, [...path, ...key], part, { code, message, hint });
  const known = RESOURCE_CATALOGUE.map((type) => type.type);
  if (typeof value === "string" || Array.isArray(value)) {
    const what = typeof value === "string" ? "text" : "a list";
    return at(
      "value",
      [],
      "wrong-type",
      `a resource must be a map, not ${what}`,
      `Write - type: and one of ${known.join(", ")}.`,
    );
  }
  const name = (value as Record<string, YamlValue>).type;
  if (name === undefined)
    return at("key", ["type"], "missing-key", "type is missing", `Add type: with one of ${known.join(", ")}.`);
  if (typeof name !== "string")
    return at("value", ["type"], "wrong-type", "must be text", `Write one of ${known.join(", ")}.`);
  const type = TYPES.get(name);
  if (type !== undefined) return type;
  const hint = didYouMean(name, known, `The types are ${known.join(", ")}.`);
  return at("value", ["type"], "unknown-resource-type", `there is no resource type ${JSON.stringify(name)}`, hint);
}
