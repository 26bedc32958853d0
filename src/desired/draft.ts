import { type Diagnostic, ERROR_IF_NEW } from "../kit/diagnostic.ts";
import type { FileContent } from "../model/file-content.ts";
import {
  LazyYamlSource,
  readYaml,
  readYamlUncached,
  type YamlParseResult,
  type YamlSource,
} from "../model/yaml/read-yaml.ts";
import type { DesiredFiles, RefusedFile } from "../ports/desired-files.ts";
import { currentFiles, FILES_VERSION } from "./current-files.ts";
import type { Fleet } from "./desired-state.ts";
import { withKeyFingerprints } from "./key-fingerprints.ts";
import { FLEET_FILE, fileKind, roleManifestPath } from "./layout.ts";
import { withGroups } from "./node-groups.ts";
import type { Parcel } from "./parcels/parcel.ts";
import { readParcel } from "./parcels/read-parcel.ts";
import { fileDiagnostic, problemAt } from "./problem-at.ts";
import { type RoleFile, readManifest, withRoleFiles } from "./roles/read-role.ts";
import { type ValidationResult, validateAgainstSchema } from "./schema/check.ts";
import { fleetSchema } from "./schema/fleet.ts";
import type { NodeGroup } from "./schema/group.ts";
import { nodeGroupSchema } from "./schema/group.ts";
import { type NodeFile, nodeSchema } from "./schema/node.ts";
import { type Profile, profileSchema } from "./schema/profile.ts";
import { withTypedVariables } from "./schema/variables.ts";

/** A parsed fleet file that passed schema validation. */
export interface DraftEntry<Value> {
  /** The file name without its extension. Other files refer to this name, regardless of the name declared inside. */
  readonly stem: string;
  readonly value: Value;
  readonly source: YamlSource;
}

/**
 * All fleet files, parsed individually, before cross-file validation. An invalid file has no entry but is still listed
 * in `names`, so that references to it do not cause further errors.
 */
export interface FleetDraft<RoleValue = RoleFile> {
  /** The files as the current version states them. */
  readonly files: DesiredFiles;
  readonly fleet: DraftEntry<Fleet> | null;
  /** The valid node files, sorted by file name. */
  readonly nodes: readonly DraftEntry<NodeFile>[];
  readonly groups: readonly DraftEntry<NodeGroup>[];
  readonly profiles: readonly DraftEntry<Profile>[];
  readonly roles: readonly DraftEntry<RoleValue>[];
  readonly parcels: readonly DraftEntry<Parcel>[];
  readonly names: {
    readonly nodes: ReadonlySet<string>;
    readonly groups: ReadonlySet<string>;
    readonly profiles: ReadonlySet<string>;
    readonly roles: ReadonlySet<string>;
    readonly parcels: ReadonlySet<string>;
  };
  readonly diagnostics: readonly Diagnostic[];
  /** Only plans set this. The nodes of these roles are left out of the rules for resources. */
  readonly skipped?: SkippedRoles;
}

/** The roles that are not rendered, each with the digest that rendering would give for each of its nodes. */
export type SkippedRoles = ReadonlyMap<string, ReadonlyMap<string, string>>;

/** With `only`, the files of the other roles are not read, so only their settings may be used. */
export function readDraft(stored: DesiredFiles, only?: readonly string[]): FleetDraft {
  const files = currentFiles(stored);
  const diagnostics: Diagnostic[] = [];
  const keep = <Value>(read: { value: Value; diagnostics: readonly Diagnostic[] }): Value => {
    diagnostics.push(...read.diagnostics);
    return read.value;
  };

  const found = files.paths.map((path) => ({ path, file: fileKind(path) }));
  const entries = <Value>(
    kind: "node" | "group" | "profile" | "role" | "parcel",
    read: (path: string, name: string) => Read<Value>,
  ) => {
    const own = found.flatMap(({ path, file }) => (file.kind === kind ? [{ path, name: file.name }] : []));
    const known = own.flatMap(({ path, name }) => keep(read(path, name)) ?? []);
    return { names: new Set(own.map(({ name }) => name)), read: known };
  };

  const fleet = keep(readFleet(files));
  const nodes = entries("node", (path, name) => readNodeEntry(files, path, name));
  const groups = entries("group", (path, name) =>
    readCached(files, path, name, (source) =>
      withTypedVariables(validateAgainstSchema(nodeGroupSchema, source.value, source), source),
    ),
  );

  const profiles = entries("profile", (path, name) =>
    readCached(files, path, name, (source) => validateAgainstSchema(profileSchema, source.value, source)),
  );
  const roles = entries("role", (_path, name) =>
    only === undefined || only.includes(name) ? readRoleEntry(files, name) : readRoleSettings(files, name),
  );
  if (fleet?.source.value.counters === "written") diagnostics.push(...missingVersions(roles, files));

  const parcels = entries("parcel", (path, name) =>
    readFile(files, path, name, (source) => readParcel(source, name, files)),
  );
  for (const { path, file } of found) if (file.kind === "stray") diagnostics.push(strayFile(path, file.hint));
  diagnostics.push(...nearMisses(files));
  diagnostics.push(...(files.refused ?? []).map(refusedFile));

  return {
    files,
    fleet,
    diagnostics,
    nodes: withKeyFingerprints(nodes.read, files, fleet?.value).map((node) =>
      withGroups(node, groups.read, roles.names),
    ),
    groups: groups.read,
    profiles: profiles.read,
    roles: roles.read,
    parcels: parcels.read,
    names: {
      nodes: nodes.names,
      groups: groups.names,
      profiles: profiles.names,
      roles: roles.names,
      parcels: parcels.names,
    },
  };
}

/** Reads and validates only fleet.yaml. */
export function readFleet(stored: DesiredFiles): Read<Fleet> {
  const files = currentFiles(stored);
  if (!files.paths.includes(FLEET_FILE)) return { value: null, diagnostics: [missingFleet()] };
  const read = readFile(files, FLEET_FILE, "fleet", checkFleet);
  if (read.value === null || files.counters === undefined) return read;
  const generation = Math.max(read.value.value.generation, files.counters.generation);
  return { ...read, value: { ...read.value, value: { ...read.value.value, generation } } };
}

function checkFleet(source: YamlSource): ValidationResult<Fleet> {
  const version = Number(source.value.version);
  const isNewer = Number.isInteger(version) && version > FILES_VERSION;
  if (!isNewer) return withTypedVariables(validateAgainstSchema(fleetSchema, source.value, source), source);

  const message = `the file is of version ${version}, and this rollcall reads version ${FILES_VERSION}`;
  const problem = { code: "invalid-value", message, hint: "To read it, update rollcall." };
  return { value: null, diagnostics: [problemAt(source, ["version"], "value", problem)] };
}

/** Reads one node's file, without its groups. */
export function readNodeEntry(files: DesiredFiles, path: string, name: string): Read<NodeFile> {
  return readCached(files, path, name, (source) =>
    withTypedVariables(validateAgainstSchema(nodeSchema, source.value, source), source),
  );
}

/** Reads one role with its files. The result's `value` is null if the role is missing or invalid. */
export function readRoleEntry(stored: DesiredFiles, role: string): Read<RoleFile> {
  const files = currentFiles(stored);
  const path = roleManifestPath(role);
  if (files.read(path) === undefined) return { value: null, diagnostics: [] };

  const { value: entry, diagnostics } = readCached(files, path, role, readManifest);
  if (entry === null) return { value: null, diagnostics };

  const value = withRoleFiles(entry.value, role, files);
  return { value: { ...entry, value }, diagnostics: [...diagnostics, ...(value.converted?.diagnostics ?? [])] };
}

function readRoleSettings(files: DesiredFiles, role: string): Read<RoleFile> {
  const { value: entry, diagnostics } = readCached(files, roleManifestPath(role), role, readManifest);
  return { value: entry && { ...entry, value: { ...entry.value, files: {}, converted: undefined } }, diagnostics };
}

/** Reports the roles without a `version`, including those that have other errors. */
function missingVersions(
  roles: { readonly names: ReadonlySet<string>; readonly read: readonly DraftEntry<RoleFile>[] },
  files: DesiredFiles,
): readonly Diagnostic[] {
  const versioned = new Set(roles.read.flatMap(({ stem, value }) => (value.version === undefined ? [] : stem)));
  const hint = `Add version: and its value, or remove counters: written from ${FLEET_FILE}.`;
  return [...roles.names].flatMap((role) => {
    const path = roleManifestPath(role);
    const source = versioned.has(role) ? null : readYaml(path, contentOf(files, path)).source;
    if (source === null || "version" in source.value) return [];
    return problemAt(source, ["version"], "key", { code: "missing-key", message: "version is missing", hint });
  });
}

interface Read<Value> {
  readonly value: DraftEntry<Value> | null;
  readonly diagnostics: readonly Diagnostic[];
}

/** The values of files that had no diagnostic, so that a file which several commits share is parsed once. */
const checkedFiles = new WeakMap<FileContent, { readonly path: string; readonly value: object }>();

/** Reads and validates a file whose value depends only on its text. Results without diagnostics are cached. */
function readCached<Value extends object>(
  files: DesiredFiles,
  path: string,
  stem: string,
  check: (source: YamlSource) => ValidationResult<Value>,
): Read<Value> {
  const content = contentOf(files, path);
  const whole = (value: Value): Read<Value> => {
    return { value: { stem, value, source: new LazyYamlSource(path, content) }, diagnostics: [] };
  };
  const known = checkedFiles.get(content);
  if (known?.path === path) return whole(known.value as Value);

  const read = validateReading(readYamlUncached(path, content), stem, check);
  if (read.value === null || read.diagnostics.length > 0) return read;

  const { value } = read.value;
  checkedFiles.set(content, { path, value });
  return whole(value);
}

function readFile<Value>(
  files: DesiredFiles,
  path: string,
  stem: string,
  check: (source: YamlSource) => ValidationResult<Value>,
): Read<Value> {
  return validateReading(readYaml(path, contentOf(files, path)), stem, check);
}

function contentOf(files: DesiredFiles, path: string): FileContent {
  const content = files.read(path);
  if (content === undefined) throw new Error(`${path} is in ${files.origin} but cannot be read`);
  return content;
}

function validateReading<Value>(
  { source, diagnostics }: YamlParseResult,
  stem: string,
  check: (source: YamlSource) => ValidationResult<Value>,
): Read<Value> {
  if (source === null) return { value: null, diagnostics };
  const checked = check(source);
  const value = checked.value === null ? null : { stem, value: checked.value, source };
  return { value, diagnostics: [...diagnostics, ...checked.diagnostics] };
}

const NEAR_MISSES = [
  [/^(parcels\/[^/]+)(\/(parcels?|manifest)\.(ya?ml|json)(\.txt)?|\.ya?ml)$/i, "$1/parcel.yaml"],
  [/^((?:roster\/(?:nodes|groups|profiles)|host-roles)\/[^/]+)\.(json|yam|ymal|ya?ml\.txt)$/i, "$1.yaml"],
  [/^roster\/known[-_]?hosts?(\.txt)?$/i, "roster/known_hosts"],
  [/^roster\/allowed[-_]?signers?(\.txt)?$/i, "roster/allowed_signers"],
] as const;

/**
 * Reports files whose names look like misspelled fleet files. Nothing would read them.
 */
function nearMisses(files: DesiredFiles): readonly Diagnostic[] {
  return NEAR_MISSES.flatMap(([pattern, meant]) =>
    files.paths
      .filter((path) => pattern.test(path) && files.read(path.replace(pattern, meant)) === undefined)
      .map(
        (path): Diagnostic => ({
          ...strayFile(path, `Rename it to ${path.replace(pattern, meant)}.`),
          ...ERROR_IF_NEW,
        }),
      ),
  );
}

function strayFile(path: string, hint: string): Diagnostic {
  return fileDiagnostic(path, { code: "stray-file", message: "rollcall does not know this file", hint });
}

function missingFleet(): Diagnostic {
  const hint = `Create it with \`version: ${FILES_VERSION}\` and \`generation: 1\`.`;
  return fileDiagnostic(FLEET_FILE, { code: "missing-file", message: `there is no ${FLEET_FILE}`, hint });
}

const REGULAR_FILE_HINT = "Put a regular file there, or a link to one under roster/, host-roles/ or parcels/.";

function refusedFile({ path, reason: message, hint = REGULAR_FILE_HINT }: RefusedFile): Diagnostic {
  return fileDiagnostic(path, { code: "refused-file", message, hint });
}
