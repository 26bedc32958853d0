import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import type { YamlValue } from "../../model/yaml/values.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { declaredSource } from "../../resources/declared-content.ts";
import { RESOURCE_CATALOGUE } from "../../resources/index.ts";
import type { FileAttribute } from "../../resources/paths/preserved-attributes.ts";
import type { ResourceType } from "../../resources/resource-type.ts";
import type { TemplateValue, TemplateValueMap } from "../../templates/jinja/value.ts";
import { mapValues } from "../../templates/jinja/value.ts";
import { fileDigest, tracksExecutableBits } from "../executable-bits.ts";
import { roleFilesDirectory } from "../layout.ts";
import { problemAt } from "../problem-at.ts";
import { type ValidationResult, validateAgainstSchema } from "../schema/check.ts";
import { didYouMean } from "../schema/nearest.ts";
import { expansionKeysSchema, type RoleKeys, roleSchema } from "../schema/role.ts";
import { inferScalarTypes, withTypedVariables } from "../schema/variables.ts";
import { readResourceContent } from "../shipped-content.ts";
import { readVarsSchema } from "../vars-schema/read-vars-schema.ts";
import { ansibleTypeHint, withAnsibleHint } from "./ansible-hints.ts";
import { completeComposites, placeImpliedDirectories } from "./complete-composites.ts";
import { expandComposites } from "./expand-composites.ts";
import { warnOfImportTodos } from "./import-todos.ts";
import { preserveMountedAttributes, unstatedAttributes } from "./mounted-attributes.ts";
import { packResource } from "./pack-resource.ts";
import { findReferenceProblem } from "./reference-problem.ts";
import { typedKeysOf, untypedKeyProblems } from "./typed-keys.ts";
import { contentKeysOf } from "./written-keys.ts";

/** A parsed role manifest, with the content of the files that its resources use. */
export interface RoleFile extends Omit<RoleKeys, "resources"> {
  /** The resources that passed validation. */
  readonly resources: readonly IndexedResource[];
  /** False if an invalid resource was omitted, in which case a reference to a missing resource may still be correct. */
  readonly complete: boolean;
  /**
   * The unrendered resources and health checks of a role with `syntax: jinja`. Such a role's `resources` and `health`
   * are empty.
   */
  readonly unexpanded?: {
    readonly resources: readonly TemplateValueMap[];
    readonly health: TemplateValue;
    /** The digest of each file of the role, by path, because a template may name any of them. */
    readonly files?: Readonly<Record<string, string | undefined>>;
  };
}

export interface IndexedResource {
  /** The resource's index in the manifest's `resources` list. */
  readonly index: number;
  readonly declared: DeclaredResource;
  /** For a file or directory, the attributes that its entry leaves to their defaults. */
  readonly unstated?: readonly FileAttribute[] | undefined;
}

const TYPES = new Map<string, ResourceType>(
  RESOURCE_CATALOGUE.map((type) => [type.type, type as unknown as ResourceType]),
);

/** A role manifest without the content of its files. It is plain JSON and depends only on the manifest's text. */
export interface RoleManifest extends Omit<RoleFile, "resources"> {
  readonly resources: readonly (Pick<IndexedResource, "index" | "unstated"> &
    Pick<DeclaredResource, "spec" | "only">)[];
}

export function readManifest(source: YamlSource): ValidationResult<RoleManifest> {
  const { value, diagnostics } =
    source.value.syntax === "jinja" ? readJinjaManifest(source) : readPlainManifest(source);
  const todos = value?.mode === "enforce" ? warnOfImportTodos(source, value.role) : [];
  return { value, diagnostics: [...diagnostics, ...todos] };
}

function readPlainManifest(source: YamlSource): ValidationResult<RoleManifest> {
  const top = validateAgainstSchema(roleSchema, source.value, source);
  const diagnostics: Diagnostic[] = [...top.diagnostics];
  if (source.value.vars_schema !== undefined)
    diagnostics.push(
      problemAt(source, ["vars_schema"], "key", {
        code: "invalid-vars-schema",
        message: "vars_schema needs syntax: jinja",
        hint: "Add syntax: jinja to the role.",
      }),
    );

  const written = source.value.resources;
  const list: readonly YamlValue[] = Array.isArray(written) ? written : [];
  const resources = list.flatMap((value, index) => {
    const untyped = untypedKeyProblems(source, index, value);
    const read = untyped.length > 0 ? { value: null, diagnostics: untyped } : readResource(source, index, value);
    diagnostics.push(...read.diagnostics.map(withJinjaHint));
    return read.value ?? [];
  });

  if (top.value === null) return { value: null, diagnostics };
  return { value: { ...top.value, resources, complete: resources.length === list.length }, diagnostics };
}

/** A type may have a key `template` of its own, which its schema validates once the entry is rendered. */
const KEYS_WITHOUT_TEMPLATE = expansionKeysSchema.omit({ template: true });

function readJinjaManifest(source: YamlSource): ValidationResult<RoleManifest> {
  const { health = [], ...keys } = source.value;
  const top = withTypedVariables(validateAgainstSchema(roleSchema, keys, source), source);
  if (top.value === null) return { ...top, value: null };

  const read = top.value.resources.map((value, index) => {
    const hasTemplateKey = contentKeysOf(Object(value)).template !== undefined;
    const schema = hasTemplateKey ? expansionKeysSchema : KEYS_WITHOUT_TEMPLATE;
    return validateAgainstSchema(schema, value as YamlValue, source, ["resources", index]);
  });
  const varsSchema = top.value.vars_schema === undefined ? undefined : readVarsSchema(source);
  const diagnostics = [...read, varsSchema].flatMap((result) => result?.diagnostics ?? []);
  if (diagnostics.length > 0) return { value: null, diagnostics };

  const resources = read.map(({ value }, index) =>
    mapValues(value as TemplateValueMap, (field, key) =>
      key === "for_each" || typedKeysOf(value).includes(key)
        ? inferScalarTypes(field, source, ["resources", index, key])
        : field,
    ),
  );
  const manifest = varsSchema?.value ? { ...top.value, vars_schema: varsSchema.value } : top.value;
  return { value: { ...manifest, resources: [], complete: false, unexpanded: { resources, health } }, diagnostics };
}

/** Validates one rendered resource of a Jinja role and loads the files that it refers to. */
export function readShippedResource(
  source: YamlSource,
  index: number,
  value: YamlValue,
  role: string,
  files: DesiredFiles,
): { readonly value: readonly IndexedResource[]; readonly diagnostics: readonly Diagnostic[] } {
  const read = readResource(source, index, value);
  const shipped = shippedResources([read.value ?? []].flat(), source, role, files);
  return { value: shipped.resources, diagnostics: [...read.diagnostics, ...shipped.diagnostics] };
}

/** Adds a hint about `syntax: jinja` to a diagnostic about a key that only Jinja roles support. */
function withJinjaHint(diagnostic: Diagnostic): Diagnostic {
  const { code, key } = diagnostic;
  const isJinja =
    (code === "unknown-key" && /\.(when|for_each)$/.test(key)) || (code === "wrong-type" && key.endsWith(".content"));
  return isJinja
    ? {
        ...diagnostic,
        hint: `Conditions, loops and a secret_ref as content need syntax: jinja in the role. ${diagnostic.hint}`,
      }
    : diagnostic;
}

export function readResource(
  source: YamlSource,
  index: number,
  value: YamlValue,
): ValidationResult<RoleManifest["resources"][number]> {
  const path = ["resources", index];
  const type = typeOf(source, path, value);
  if ("code" in type) return { value: null, diagnostics: [type] };

  const { value: written, diagnostics } = validateAgainstSchema(type.schema, value, source, path);
  if (written === null)
    return { value: null, diagnostics: diagnostics.map((diagnostic) => withAnsibleHint(diagnostic, type.type)) };

  const { only, ...spec } = written as typeof written & Pick<DeclaredResource, "only">;
  return {
    value: { index, spec, ...unstatedAttributes(type.type, value as object), ...(only === undefined ? {} : { only }) },
    diagnostics: [],
  };
}

/** Caches the roles that refer to no files, so that several desired states can share them. */
const rolesWithoutFiles = new WeakMap<RoleManifest, RoleFile>();

/**
 * Attaches the content of a role's files to its manifest. `role` names the directory under host-roles/ that holds them.
 */
export function withShippedFiles(
  manifest: RoleManifest,
  source: YamlSource,
  role: string,
  files: DesiredFiles,
): { readonly value: RoleFile; readonly diagnostics: readonly Diagnostic[] } {
  const known = rolesWithoutFiles.get(manifest);
  if (known !== undefined) return { value: known, diagnostics: [] };

  const { resources, diagnostics } = shippedResources(manifest.resources, source, role, files);
  const value = {
    ...manifest,
    resources: preserveMountedAttributes(placeImpliedDirectories(completeComposites(resources))),
    complete: manifest.complete && diagnostics.length === 0,
  };

  if (manifest.unexpanded !== undefined) {
    const directory = roleFilesDirectory(role);
    const own = files.paths.filter((path) => path.startsWith(directory)).map((path) => [path, fileDigest(files, path)]);
    return { value: { ...value, unexpanded: { ...manifest.unexpanded, files: Object.fromEntries(own) } }, diagnostics };
  }

  if (diagnostics.length === 0 && manifest.resources.every(({ spec }) => declaredSource(spec) === undefined))
    rolesWithoutFiles.set(manifest, value);
  return { value, diagnostics };
}

function shippedResources(
  written: RoleManifest["resources"],
  source: YamlSource,
  role: string,
  files: DesiredFiles,
): { readonly resources: readonly IndexedResource[]; readonly diagnostics: readonly Diagnostic[] } {
  const diagnostics: Diagnostic[] = [];
  const usable = written.filter((entry) => {
    const problem = findReferenceProblem(entry, role, files);
    if (problem !== null) diagnostics.push(problemAt(source, ["resources", entry.index, "source"], "value", problem));
    return problem === null;
  });

  const expanded = expandComposites(usable, role, files, ({ index }, problem) =>
    diagnostics.push(problemAt(source, ["resources", index, "source"], "value", problem)),
  );
  const resources = expanded.flatMap(({ index, spec, only, unstated }): IndexedResource[] => {
    const { problem, ...shipped } = packResource(spec, role, files) ?? readResourceContent(spec, role, files);
    const bit = tracksExecutableBits(files) && shipped.content?.isExecutable ? ({ hasTrackedBit: true } as const) : {};
    if (problem === null)
      return [
        { index, unstated, declared: { role, spec, ...shipped, ...bit, ...(only === undefined ? {} : { only }) } },
      ];
    diagnostics.push(problemAt(source, ["resources", index, "source"], "value", problem));
    return [];
  });
  return { resources, diagnostics };
}

/** Returns the resource type named by an entry's `type` key, or a diagnostic if that key is missing or invalid. */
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

  const hint = ansibleTypeHint(name) ?? didYouMean(name, known, `The types are ${known.join(", ")}.`);
  return at("value", ["type"], "unknown-resource-type", `there is no resource type ${JSON.stringify(name)}`, hint);
}
