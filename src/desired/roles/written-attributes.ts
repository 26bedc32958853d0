import { boolean } from "../../model/scalar.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { asDirectory } from "../../resources/directory/directory-spec.ts";
import { asDownload } from "../../resources/download/download-spec.ts";
import { resourceType } from "../../resources/known-types.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { declaredAttributes, declaredPath, isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import type { FileAttribute } from "../../resources/paths/preserved-attributes.ts";
import { ATTRIBUTES } from "../../resources/paths/preserved-attributes.ts";
import { trustCodeOf } from "../../resources/paths/trust-paths.ts";
import type { TemplateValueMap } from "../../templates/jinja/value.ts";

const DEFAULT_MODES: Readonly<Partial<Record<string, string>>> = {
  file: "0644",
  download: "0644",
  directory: "0755",
  env: "0640",
};

/**
 * Notes which attributes an entry omits, so that an existing path keeps them. `entry` is the entry as it was rendered, whose
 * keys also stand for the files of a tree. The parts of a stack have rules of their own.
 */
export function withWrittenAttributes(
  declared: DeclaredResource,
  entry: TemplateValueMap,
  hashesStatedDefaults: boolean,
): DeclaredResource {
  const { spec } = declared;
  const defaultMode = DEFAULT_MODES[spec.type];
  const isOwnEntry = DEFAULT_MODES[String(entry.type)] !== undefined && spec.derived === undefined;
  if (defaultMode === undefined || !isOwnEntry || !isDeclaredPresent(declared) || !hasDefaults(declared))
    return declared;

  const isInTree = entry.type !== spec.type;
  const has = (key: string): boolean => (entry[key] ?? null) !== null;
  const hasMode = isInTree ? has("file_mode") || (isRecursive(entry) && has("mode")) : has("mode");
  const isStated = (key: FileAttribute): boolean => (key === "mode" ? hasMode : has(key));

  const values = declaredAttributes(spec);
  const isDefault = (key: FileAttribute): boolean => values[key] === (key === "mode" ? defaultMode : "root");
  const omitted = ATTRIBUTES.filter((key) => !isStated(key) && !isForced(key, declared));
  // A download has always hashed what it states.
  const isAmbiguous = hashesStatedDefaults && asDownload(spec) === undefined;
  const statedDefaults = ATTRIBUTES.filter((key) => isAmbiguous && isStated(key) && isDefault(key));
  return { ...declared, spec: { ...spec, derived: { omitted, statedDefaults } } };
}

function isRecursive({ recurse }: TemplateValueMap): boolean {
  return boolean.safeParse(String(recurse)).data === true;
}

/** An archive, a recursive directory and a file without content manage only what they state. */
function hasDefaults({ spec }: DeclaredResource): boolean {
  const isAttributesOnly = resourceType(spec.type).removal(spec) === "stays";
  return !isAttributesOnly && asDirectory(spec)?.recurse !== true && asDownload(spec)?.unpack !== true;
}

/** Only a stated mode or group may let other accounts read a secret, and only a stated owner may edit a trust path. */
function isForced(key: FileAttribute, declared: DeclaredResource): boolean {
  if (key !== "owner") return secretRefsOf(declared).length > 0;

  const trust = trustCodeOf(declaredPath(declared) ?? "");
  return trust !== null && trust !== "ssh-keys";
}
