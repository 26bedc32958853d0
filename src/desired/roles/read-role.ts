import type { Diagnostic } from "../../kit/diagnostic.ts";
import { baseName } from "../../kit/paths.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { name as nameSchema } from "../../model/scalar.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import type { YamlValue } from "../../model/yaml/values.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { ConvertedRole } from "../../ports/file-converter.ts";
import type { TemplateValue, TemplateValueMap } from "../../templates/jinja/value.ts";
import { mapValues } from "../../templates/jinja/value.ts";
import { fileDigest } from "../executable-bits.ts";
import { roleFilesDirectory } from "../layout.ts";
import { fileDiagnostic } from "../problem-at.ts";
import { type ValidationResult, validateAgainstSchema } from "../schema/check.ts";
import { expansionKeysSchema, type RoleKeys, roleSchema } from "../schema/role.ts";
import { inferScalarTypes, withTypedVariables } from "../schema/variables.ts";
import { readVarsSchema } from "../vars-schema/read-vars-schema.ts";
import { renderDrain } from "./drain-commands.ts";
import { warnOfImportTodos } from "./import-todos.ts";
import { contentKeysOf, typedKeysOf } from "./written-keys.ts";

/** The keys of a role that are the same for all of its nodes. */
export interface ManifestSettings extends Omit<RoleKeys, "role" | "resources" | "health"> {
  readonly role: string;
}

/** A parsed role manifest. It is plain JSON and depends only on the manifest's path and text. */
export interface RoleManifest extends ManifestSettings {
  /** The resources and health checks before they are rendered. `desired/expansion/` makes an `ExpandedRole` of them. */
  readonly written: { readonly resources: readonly TemplateValueMap[]; readonly health: TemplateValue };
}

export interface RoleFile extends RoleManifest {
  /** The digest of each file of the role, by path, because a template may name any of them. */
  readonly files: Readonly<Record<string, string | undefined>>;
  readonly converted: ConvertedRole | undefined;
}

/** A type may have a key `template` of its own, which its schema validates once the entry is rendered. */
const KEYS_WITHOUT_TEMPLATE = expansionKeysSchema.omit({ template: true });

export function readManifest(source: YamlSource): ValidationResult<RoleManifest> {
  const { health = [], ...keys } = source.value;
  const top = withTypedVariables(validateAgainstSchema(roleSchema, keys, source), source);
  if (top.value === null) return { ...top, value: null };

  const {
    resources: entries,
    health: _health,
    role = baseName(source.file).replace(/\.yaml$/, ""),
    ...rest
  } = top.value;
  if (!nameSchema.safeParse(role).success) return { value: null, diagnostics: [unusableName(source.file, role)] };

  const read = entries.map((value, index) => {
    const hasTemplateKey = contentKeysOf(Object(value)).template !== undefined;
    const schema = hasTemplateKey ? expansionKeysSchema : KEYS_WITHOUT_TEMPLATE;
    return validateAgainstSchema(schema, value as YamlValue, source, ["resources", index]);
  });
  const varsSchema = rest.vars_schema === undefined ? undefined : readVarsSchema(source);
  const drain = rest.drain && renderDrain(rest.drain, source);
  const diagnostics = [...read, varsSchema, drain].flatMap((result) => result?.diagnostics ?? []);
  if (diagnostics.length > 0) return { value: null, diagnostics };

  const resources = read.map(({ value }, index) =>
    mapValues(value as TemplateValueMap, (field, key) =>
      key === "for_each" || typedKeysOf(value).includes(key)
        ? inferScalarTypes(field, source, ["resources", index, key])
        : field,
    ),
  );
  const settings = {
    ...rest,
    ...(varsSchema?.value && { vars_schema: varsSchema.value }),
    ...(drain?.value && { drain: drain.value }),
  };
  return {
    value: { ...settings, role, written: { resources, health } },
    diagnostics: rest.mode === "enforce" ? warnOfImportTodos(source, role) : [],
  };
}

function unusableName(file: string, role: string): Diagnostic {
  const why = nameSchema.safeParse(role).error?.issues[0]?.message;
  return fileDiagnostic(file, {
    code: "role-name",
    message: `a role is named after its file, and ${JSON.stringify(role)} ${why}`,
    hint: "Rename the file.",
  });
}

/** The last role that was read from each manifest, so that desired states with unchanged files share it. */
const lastRoles = new WeakMap<RoleManifest, RoleFile>();

/** Attaches the digests of a role's files to its manifest. `role` names the directory under host-roles/ that holds them. */
export function withRoleFiles(manifest: RoleManifest, role: string, files: DesiredFiles): RoleFile {
  const directory = roleFilesDirectory(role);
  const own = files.paths.filter((path) => path.startsWith(directory));
  const digests = Object.fromEntries(own.map((path) => [path, fileDigest(files, path)]));
  const converted = files.conversion?.roleOf(role);

  const last = lastRoles.get(manifest);
  if (last !== undefined && last.converted === converted && stableJson(last.files) === stableJson(digests)) return last;

  const read = { ...manifest, files: digests, converted };
  lastRoles.set(manifest, read);
  return read;
}
