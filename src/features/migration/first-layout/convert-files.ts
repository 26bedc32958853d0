import { isMap } from "yaml";
import { setInYamlMap } from "../../../desired/agents/yaml-nested.ts";
import { readRoleEntry } from "../../../desired/draft.ts";
import { NODE_KEY_ORDER } from "../../../desired/edit/node-change.ts";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { putRecord } from "../../../desired/edit/yaml-records.ts";
import { parseYamlRoot } from "../../../desired/edit/yaml-text.ts";
import { FLEET_FILE, fileKind } from "../../../desired/layout.ts";
import { roleDigest } from "../../../desired/roles/role-digest.ts";
import { findSecretReferences } from "../../../desired/rules/resource-problems.ts";
import { RESERVED_TMUX_SESSION } from "../../../model/node/terminals.ts";
import { probe } from "../../../model/scalar.ts";
import { parseUnit, unitId } from "../../../model/unit.ts";
import type { YamlSource } from "../../../model/yaml/read-yaml.ts";
import type { YamlValue } from "../../../model/yaml/values.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { yamlSourceOf } from "../fleet-files/yaml-values.ts";
import { itemPaths, yamlValueAtPath } from "./yaml-paths.ts";

type Path = readonly (string | number)[];

export interface MigratedFile {
  readonly file: string;
  readonly change: string;
  /** False if the file cannot be edited without losing its layout, so that the user must make the change by hand. */
  readonly done: boolean;
}

export interface ConvertedFiles {
  readonly files: DesiredFiles;
  readonly writes: readonly FileWrite[];
  readonly changes: readonly MigratedFile[];
}

export interface ConversionOptions {
  readonly now: Date;
  /** The `secrets.folder` of the migrated fleet. Older commits must use the same one, or equal roles would get different digests. */
  readonly secretDirectory?: string | null;
}

/** The defaults of the first release (6bb5089) that have changed since. */
const OLD_DEFAULTS = [
  ["rollout", "health_wait", "60s"],
  ["rollout", "on_failure", "print"],
  ["agents", "home", "/var/lib/rollcall/agents"],
] as const;

const ABSOLUTE_SECRET = "file:/";

/** Rewrites the files of a first-release fleet so that they keep their meaning. The conversion is idempotent. */
export function convertFiles(files: DesiredFiles, { now, secretDirectory }: ConversionOptions): ConvertedFiles {
  const editorsOf = (kind: string): readonly FileEditor[] =>
    files.paths.flatMap((path) => {
      const source = fileKind(path).kind === kind ? yamlSourceOf(files, path) : null;
      return source === null ? [] : new FileEditor(source);
    });
  const [fleet] = editorsOf("fleet");
  if (fleet === undefined) return { files, writes: [], changes: [] };
  const roles = editorsOf("role");
  const nodes = editorsOf("node");

  convertFleet(fleet);
  listSecrets(fleet, [...roles, ...nodes], secretDirectory ?? null);
  for (const role of roles) convertRole(role);
  const withRoles = overlayWrites(
    files,
    roles.flatMap((role) => role.writes()),
  );
  for (const node of nodes) {
    bindClaims(node, withRoles);
    convertRecheck(node);
    convertAgents(node, now);
  }
  const editors = [fleet, ...roles, ...nodes];
  const writes = editors.flatMap((editor) => editor.writes());
  return { files: overlayWrites(files, writes), writes, changes: editors.flatMap(({ changes }) => changes) };
}

/** Adds the `migrated` key to fleet.yaml, or returns null if the file cannot be edited. */
export function markMigrated(files: DesiredFiles): FileWrite | null {
  const source = yamlSourceOf(files, FLEET_FILE);
  if (source === null || parseYamlRoot(source.text) === null) return null;
  const line = `migrated: { generation: ${source.value.generation} }`;
  return { path: FLEET_FILE, text: `${source.text.replace(/\n?$/, "\n")}${line}\n` };
}

function convertFleet(fleet: FileEditor): void {
  for (const [key, entry, value] of OLD_DEFAULTS)
    if (fleet.get([key, entry]) === undefined) fleet.set([key, entry], value, "the previous default");
}

function listSecrets(fleet: FileEditor, users: readonly FileEditor[], knownDirectory: string | null): void {
  const used = users.flatMap((editor) =>
    findSecretReferences(editor.source.value, []).map((reference) => ({ editor, ...reference })),
  );
  const variables = [...new Set(used.flatMap(({ reference }) => /^env:(.*)/.exec(reference)?.[1] ?? []))].sort();
  if (variables.length > 0 && fleet.get(["secrets", "env"]) === undefined)
    fleet.set(["secrets", "env"], variables, "secrets must be listed");

  const absolute = used.filter(({ reference }) => reference.startsWith(ABSOLUTE_SECRET));
  const declared = fleet.get(["secrets", "folder"]);
  const directory =
    typeof declared === "string"
      ? declared
      : (knownDirectory ?? commonDirectory(absolute.map(({ reference }) => reference)));
  if (directory === "") return;
  if (declared === undefined) fleet.set(["secrets", "folder"], directory, "secret files must be in one directory");
  const prefix = `file:${directory}/`;
  for (const { editor, reference, place } of absolute)
    if (reference.startsWith(prefix))
      editor.set(place, `file:${reference.slice(prefix.length)}`, "relative to secrets.folder");
}

/** Returns the deepest directory that contains all referenced files, or an empty string if that is the root. */
function commonDirectory(references: readonly string[]): string {
  const [first = [], ...others] = references.map((reference) =>
    reference.slice(ABSOLUTE_SECRET.length).split("/").slice(0, -1),
  );
  const differs = first.findIndex((part, index) => others.some((other) => other[index] !== part));
  return ["", ...(differs === -1 ? first : first.slice(0, differs))].join("/");
}

function convertRole(role: FileEditor): void {
  for (const resource of itemPaths(role.source, "resources"))
    if (role.get([...resource, "idempotent"]) === "false" && role.get([...resource, "reason"]) === undefined)
      role.set([...resource, "reason"], "declared before a reason was required", "idempotent: false needs one");
}

function bindClaims(node: FileEditor, files: DesiredFiles): void {
  for (const claim of itemPaths(node.source, "claims")) {
    const unit = parseUnit(String(node.get([...claim, "unit"])));
    if (unit?.kind !== "role" || node.get([...claim, "digest"]) !== undefined) continue;
    const role = readRoleEntry(files, unit.name).value;
    if (role !== null)
      node.set([...claim, "digest"], roleDigest(role.value).slice(0, 12), "a claim covers one version");
  }
}

function convertRecheck(node: FileEditor): void {
  const recheck = node.get(["down", "recheck"]);
  if (recheck !== undefined && !probe.safeParse(recheck).success)
    node.set(["down", "recheck"], "reachable", "a recheck is no longer a shell command");
}

/** Declines all agents. The first release accepted but never started them, so upgrading must not start them either. */
function convertAgents(node: FileEditor, now: Date): void {
  const agents = itemPaths(node.source, "agents");
  if (agents.length === 0) return;

  const declined = itemPaths(node.source, "declines").map((decline) => node.get([...decline, "unit"]));
  for (const name of [RESERVED_TMUX_SESSION, ...agents.map((agent) => node.get([...agent, "name"]))]) {
    const decline = {
      unit: unitId("agent", String(name)),
      reason: "never started before the upgrade",
      by: "rollcall migrate",
      at: now.toISOString().slice(0, 10),
    };
    if (!declined.includes(decline.unit))
      node.edit(`decline ${decline.unit} (${decline.reason})`, (text) =>
        putRecord(text, { key: "declines", id: "unit" }, decline, NODE_KEY_ORDER),
      );
  }
}

/** Edits the text of one YAML file in place, so that comments and layout survive. `get` reads the original. */
class FileEditor {
  readonly source: YamlSource;
  readonly changes: MigratedFile[] = [];
  #text: string;

  constructor(source: YamlSource) {
    this.source = source;
    this.#text = source.text;
  }

  get(path: Path): unknown {
    return yamlValueAtPath(this.source, path);
  }

  /** Sets the value at `path`, or removes the key if `value` is null. */
  set(path: Path, value: YamlValue | null, why: string): void {
    const name = path.join(".");
    const change = value === null ? `remove ${name}` : `set ${name} to ${JSON.stringify(value)}`;
    const depth = path.findLastIndex((step) => typeof step === "number") + 1;
    this.edit(`${change} (${why})`, (text) => {
      const map = depth === 0 ? parseYamlRoot(text) : parseYamlRoot(text)?.getIn(path.slice(0, depth));
      return isMap(map) ? setInYamlMap(text, map, { path: path.slice(depth) as [string, ...string[]], value }) : null;
    });
  }

  edit(change: string, apply: (text: string) => string | null): void {
    const text = apply(this.#text);
    this.#text = text ?? this.#text;
    this.changes.push({ file: this.source.file, change, done: text !== null });
  }

  writes(): readonly FileWrite[] {
    return this.#text === this.source.text ? [] : [{ path: this.source.file, text: this.#text }];
  }
}
