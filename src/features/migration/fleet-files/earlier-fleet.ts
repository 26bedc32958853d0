import { readTopLevelValue } from "../../../desired/counters/written-counters.ts";
import { FLEET_FILE, fileKind, roleManifestPath } from "../../../desired/layout.ts";
import { readVendorFile } from "../../../desired/vendor/vendor-file.ts";
import type { FileContent } from "../../../model/file-content.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { convertJinjaRole } from "./convert-jinja-role.ts";
import { convertPlainRole } from "./convert-plain-role.ts";
import { convertFleet, convertNode, convertVariables } from "./convert-roster.ts";
import { withoutDroppedKeys } from "./dropped-keys.ts";
import { type NodeValues, readNodeValues } from "./node-values.ts";
import type { EarlierRole, RoleConversion } from "./role-conversion.ts";
import { type YamlMap, yamlSourceOf } from "./yaml-values.ts";

export const EARLIER_VERSION = 2;

const ROSTER_CONVERSIONS: Readonly<Record<string, (value: YamlMap) => YamlMap>> = {
  fleet: convertFleet,
  node: convertNode,
  group: convertVariables,
};

/** The parts of a fleet that are written in version 2. Loading and `migrate` both get their conversion from here. */
export class EarlierFleet {
  /** False if fleet.yaml is of the current version, and only vendored roles can be earlier. */
  readonly isWhole: boolean;
  readonly valuesOf: NodeValues;
  readonly #files: DesiredFiles;
  /** The vendored roles that state their language. */
  readonly #languages: ReadonlyMap<string, number>;

  constructor(files: DesiredFiles, valuesOf: NodeValues = readNodeValues(files)) {
    const roles = readVendorFile(files).entries.filter(({ section }) => section === "roles");

    this.#files = files;
    this.valuesOf = valuesOf;
    this.isWhole = isEarlierFleetFile(files.read(FLEET_FILE));
    this.#languages = new Map(roles.flatMap(({ name, record }) => (record.language ? [[name, record.language]] : [])));
  }

  get isEmpty(): boolean {
    return !this.isWhole && ![...this.#languages.values()].includes(EARLIER_VERSION);
  }

  /** Returns the conversion of fleet.yaml, a node or a group, or undefined if the path needs none. */
  rosterConversion(path: string): ((value: YamlMap) => YamlMap) | undefined {
    return this.isWhole ? ROSTER_CONVERSIONS[fileKind(path).kind] : undefined;
  }

  /** Returns undefined for a role that is of the current version, missing or no YAML. */
  role(name: string): EarlierRole | undefined {
    const language = this.#languages.get(name);
    if (language === undefined ? !this.isWhole : language !== EARLIER_VERSION) return undefined;

    const source = yamlSourceOf(this.#files, roleManifestPath(name));
    return source === null ? undefined : { name, source, files: this.#files, valuesOf: this.valuesOf };
  }
}

export function isEarlierFleetFile(content: FileContent | undefined): boolean {
  return content !== undefined && readTopLevelValue(content, "version") === String(EARLIER_VERSION);
}

export function isJinjaRole({ source }: Pick<EarlierRole, "source">): boolean {
  return source.value.syntax === "jinja";
}

export function convertRole(role: EarlierRole): RoleConversion {
  const conversion = isJinjaRole(role) ? convertJinjaRole(role) : convertPlainRole(role);
  return { ...conversion, manifest: withoutDroppedKeys(conversion.manifest) };
}
