import { formatYamlString } from "../../../desired/edit/yaml-text.ts";
import { roleFilesDirectory, roleManifestPath } from "../../../desired/layout.ts";
import { isTemplateName } from "../../../desired/roles/written-keys.ts";
import { directoryOf, isWithin } from "../../../kit/paths.ts";
import { type Account, accountOf } from "../../../model/node/accounts.ts";
import type { MachineSurvey } from "../../../model/node/machine-survey.ts";
import type { NodeFacts, UnitFact } from "../../../model/node/node-facts.ts";
import type { RebuildNeeds } from "../../../model/node/rebuild-needs.ts";
import { isConfigurationOf } from "../../../model/node/resource-name.ts";
import { SERVERS } from "../../../model/node/servers.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import { escapeJinjaTags } from "../../../templates/jinja/escape-tags.ts";
import { findSecretInFile } from "../secrets/secret-in-file.ts";
import { pathsReadByUnit } from "./named-paths.ts";

/** A stable code for why something found on a machine was left out of the imported role. */
export type OmittedItemReason = "secret" | "private" | "local" | "unreadable" | "failing" | "differs" | "no-dpkg";

export interface OmittedMachineItem {
  readonly what: string;
  readonly reason: OmittedItemReason;
  /** A human-readable explanation, or an empty string if there is none. */
  readonly detail: string;
}

type KeyValue = string | boolean | readonly string[] | { readonly written_by: readonly string[] };

export interface ProposedResource {
  readonly id: string;
  /** The resource's keys and values, in manifest order. */
  readonly keys: readonly (readonly [string, KeyValue])[];
  /** The content of the file to add to the role, or null if the resource has none. */
  readonly bytes: Uint8Array | null;
}

export interface ProposedRole {
  readonly resources: readonly ProposedResource[];
  readonly missed: readonly OmittedMachineItem[];
}

/** Directories that exist on every Debian system and need no resource. */
const EVERYWHERE = new Set([
  ...["/etc", "/etc/default", "/etc/cron.d", "/etc/logrotate.d", "/etc/systemd/system"],
  ...["/opt", "/srv", "/usr/local/bin", "/usr/local/sbin", "/usr/local/lib"],
]);

/** What belongs to the machine's Compose projects. */
export interface ProjectParts {
  /** Their directories and Compose files. A directory that the system shares, such as /opt, does not count. */
  readonly paths: readonly string[];
  /** The values of their secrets. */
  readonly secrets: readonly string[];
}

/**
 * Describes a surveyed machine as a role, with resources in dependency order. Files that may contain secrets are left
 * out, and so are those of Compose projects.
 */
export function proposedRole(
  survey: MachineSurvey,
  facts: NodeFacts,
  projects: ProjectParts = { paths: [], secrets: [] },
  writers: RebuildNeeds["writers"] = [],
): ProposedRole {
  const isOwn = (path: string): boolean =>
    !projects.paths.some((part) => !EVERYWHERE.has(part) && isWithin(path, part));
  const hasPackageList = facts.identity.has.has("dpkg") || survey.packages.length > 0;
  const missed: OmittedMachineItem[] = hasPackageList ? [] : [{ what: "packages", reason: "no-dpkg", detail: "" }];
  const packages = survey.packages.map((name) => resource("package", "name", name, []));

  const paths = [...facts.texts.keys()].filter((path) => facts.paths.get(path)?.found?.type === "file");
  const files = paths.filter(isOwn).flatMap((path) => {
    const file = fileResource(path, facts, projects.secrets);
    if ("id" in file) return file;
    missed.push(file);
    return [];
  });
  for (const what of survey.localFiles ?? [])
    if (!paths.includes(what) && isOwn(what)) missed.push({ what, reason: "local", detail: "" });

  const shipped = new Set(survey.conffiles);
  const dirs = files.flatMap(({ id }) => {
    const path = id.slice("file:".length);
    return shipped.has(path) || EVERYWHERE.has(directoryOf(path)) ? [] : directoryOf(path);
  });

  const units = [...new Map([...facts.units.values()].map((unit) => [unit.id, unit])).values()];
  const services = units.flatMap((unit) => {
    if (unit.activeState === "failed") missed.push({ what: unit.id, reason: "failing", detail: unit.result });
    const read = pathsReadByUnit(unit.fragmentPath, facts);
    const own = files.map(({ id }) => id).filter((id) => isConfigurationOf(unit.id, id) || read.has(id.slice(5)));
    return unitResource(unit, own, survey) ?? [];
  });

  const homes = serviceHomeDirectories(survey.unitFiles, facts).filter(
    (path) => facts.paths.get(path)?.found?.type === "directory",
  );
  const directories = [...new Set([...dirs, ...homes, ...writers.map(({ path }) => path)])]
    .filter(isOwn)
    .map((path) => directoryResource(path, facts, writers));
  const accounts = serviceAccounts(survey.unitFiles, facts).map(accountResource);
  return { resources: [...packages, ...accounts, ...directories, ...files, ...services], missed };
}

/** A directory that is only known as data keeps the attributes that its package or systemd gives it. */
function directoryResource(path: string, facts: NodeFacts, writers: RebuildNeeds["writers"]): ProposedResource {
  const units = writers.flatMap((writer) => (writer.path === path ? writer.unit : []));
  const kept: Keys = facts.paths.has(path)
    ? ownership(path, facts, "0755")
    : [["preserve", ["mode", "owner", "group"]]];
  const data: Keys = units.length === 0 ? [] : [["data", { written_by: units }]];
  return resource("directory", "path", path, [...kept, ...data]);
}

interface ServiceAccount extends Account {
  readonly name: string;
}

/** Returns the non-root accounts that the machine's custom systemd units run as. */
function serviceAccounts(unitFiles: readonly string[], facts: Pick<NodeFacts, "texts">): readonly ServiceAccount[] {
  const units = unitFiles.map((path) => new TextDecoder().decode(facts.texts.get(path) ?? new Uint8Array()));
  const names = units.flatMap((text) => [...text.matchAll(/^User=([a-z_][\w.-]*)$/gm)].map(([, name = ""]) => name));
  return [...new Set(names)].sort().flatMap((name) => {
    const found = accountOf(name, facts) ?? null;
    return found === null || found.uid === 0 ? [] : { ...found, name };
  });
}

/**
 * Returns the home directories of system service accounts. They need a resource, because creating such an account does
 * not create its home.
 */
export function serviceHomeDirectories(
  unitFiles: readonly string[],
  facts: Pick<NodeFacts, "texts">,
): readonly string[] {
  const system = serviceAccounts(unitFiles, facts).filter(({ uid }) => uid < 1000);
  return system.flatMap(({ home }) => (/^\/(var\/lib|srv|opt)\/./.test(home) ? home : []));
}

/**
 * Returns the `user` resource for a service account. SSH keys are not copied, so that access is always granted
 * deliberately.
 */
function accountResource({ name, uid, home, shell, groups }: ServiceAccount): ProposedResource {
  const more: Keys = groups.length === 0 ? [] : [["groups", groups]];
  return resource("user", "name", name, [["system", uid < 1000], ["home", home], ["shell", shell], ...more]);
}

type Keys = ProposedResource["keys"];

function resource(type: string, key: string, name: string, more: Keys, bytes: Uint8Array | null = null) {
  const keys: Keys = [["type", type], [key, name], ...more];
  return { id: `${type}:${name}`, keys, bytes };
}

function fileResource(
  path: string,
  facts: NodeFacts,
  secrets: readonly string[],
): ProposedResource | OmittedMachineItem {
  const bytes = facts.texts.get(path) ?? null;
  if (bytes === null) return { what: path, reason: "unreadable", detail: "" };
  const text = new TextDecoder().decode(bytes);
  const secret = secrets.some((value) => text.includes(value))
    ? "of a Compose project"
    : isPublicKeyring(path, bytes)
      ? null
      : findSecretInFile(path, text);
  if (secret !== null) return { what: path, reason: "secret", detail: secret };
  if (!isWorldReadable(path, facts)) return { what: path, reason: "private", detail: "" };

  const literal: Keys = isTemplateName(path) ? [["template", false]] : [];
  return resource(
    "file",
    "path",
    path,
    [["source", path.slice(1)], ...literal, ...ownership(path, facts, "0644")],
    bytes,
  );
}

/** A binary keyring starts with OpenPGP's packet for a public key, in one of its forms. Its bytes look like a generated password. */
function isPublicKeyring(path: string, [first = 0]: Uint8Array): boolean {
  return /\/(keyrings|trusted\.gpg\.d)\/[^/]+\.gpg$/.test(path) && [0x98, 0x99, 0xc6].includes(first);
}

function isWorldReadable(path: string, facts: NodeFacts): boolean {
  const allows = (at: string, bit: number): boolean =>
    (Number.parseInt(facts.paths.get(at)?.found?.mode ?? "7", 8) & bit) !== 0;
  return allows(path, 4) && ancestorsOf(path).every((directory) => allows(directory, 1));
}

/** Returns the ancestor directories of a path, excluding the root. */
export function ancestorsOf(path: string): readonly string[] {
  return [...path.matchAll(/(?<=.)\//g)].map(({ index }) => path.slice(0, index));
}

/** Returns the `mode`, `owner` and `group` keys of a path that differ from the defaults. */
function ownership(path: string, facts: NodeFacts, mode: string): Keys {
  const found = facts.paths.get(path)?.found;
  if (found === undefined || found === null) return [];
  const { owner, group } = found;
  return Object.entries({ mode: found.mode === mode ? null : found.mode, owner, group }).flatMap(([key, value]) =>
    value === null || value === "root" ? [] : [[key, value] as const],
  );
}

/**
 * Returns the resource for a systemd unit that is custom, running or turned off, in its current state. `own` lists the
 * files that it reads.
 */
function unitResource(unit: UnitFact, own: readonly string[], survey: MachineSurvey): ProposedResource | null {
  if (!unit.reachable || unit.loadState !== "loaded") return null;

  const isUp = unit.activeState === "active";
  const isEnabled = unit.unitFileState === "enabled";

  // A unit that a timer or socket starts is often inactive, which does not mean that it should be stopped.
  const isOff = unit.activeState === "inactive" && unit.unitFileState === "disabled" && !unit.referenced;
  // A package would start its service again on a rebuilt machine.
  const wasTurnedOff = isOff && survey.packages.includes(unit.id.replace(/\.service$/, ""));
  if (!isUp && !wasTurnedOff && !survey.unitFiles.includes(unit.fragmentPath)) return null;

  const state = isUp ? "started" : isOff ? "stopped" : null;
  const keys: Keys = [
    ...(state === null ? [] : [["state", state] as const]),
    ...(isEnabled || unit.unitFileState === "disabled" ? [["enabled", isEnabled] as const] : []),
    ...(isUp && unit.id.endsWith(".service") ? triggerKeys(unit.id, own) : []),
  ];
  return keys.length === 0 ? null : resource("systemd_unit", "name", unit.id, keys);
}

/** The servers that load their configuration without a restart, with the command that checks it first. */
const WEB_SERVERS: ReadonlyMap<string, string> = new Map(
  SERVERS.flatMap(({ validators = {} }) => Object.entries(validators)),
);

function triggerKeys(unit: string, own: readonly string[]): Keys {
  const validate = WEB_SERVERS.get(unit);
  const reloading = validate === undefined ? [] : own.filter((id) => isConfigurationOf(unit, id));
  const restarting = own.filter((id) => !reloading.includes(id));
  return [
    ...(validate === undefined ? [] : [["validate", validate] as const]),
    ...(reloading.length === 0 ? [] : [["reload_on", reloading] as const]),
    ...(restarting.length === 0 ? [] : [["restart_on", restarting] as const]),
  ];
}

function isRunningWebServer({ id, keys }: ProposedResource): boolean {
  return WEB_SERVERS.has(id.replace("systemd_unit:", "")) && new Map(keys).get("state") === "started";
}

const HEALTH_ADVICE = [
  "# Without a health check, a change that leaves the site running but broken counts as applied.",
  '# health: [{ http_ok: "http://127.0.0.1/" }]',
];

const OBSERVE_LINES = [
  "# This role only reports differences. To let it change the node, write mode: enforce.",
  "mode: observe",
];

/** Returns the writes for an imported role: its manifest and its files. */
export function roleWrites(
  role: string,
  description: string,
  resources: readonly ProposedResource[],
  mode: "enforce" | "observe" = "observe",
): readonly FileWrite[] {
  const lines = resources.flatMap(({ keys }) => keys.map(([key, value], index) => keyLine(key, value, index === 0)));
  const text = [
    "version: 1",
    `description: ${JSON.stringify(description)}`,
    ...(mode === "observe" ? OBSERVE_LINES : []),
    ...(resources.some(isRunningWebServer) ? HEALTH_ADVICE : []),
    ...(lines.length === 0 ? ["resources: []"] : ["resources:", ...lines]),
    "",
  ].join("\n");

  const files = resources.flatMap(({ keys, bytes }) => {
    const source = keys.find(([key]) => key === "source")?.[1];
    return bytes === null || typeof source !== "string"
      ? []
      : [{ path: roleFilesDirectory(role) + source, text: bytes }];
  });
  return [{ path: roleManifestPath(role), text }, ...files];
}

function keyLine(key: string, value: KeyValue, isFirst: boolean): string {
  const start = isFirst ? "  - " : "    ";
  if (typeof value === "boolean") return `${start}${key}: ${value}`;
  if (typeof value === "string") return `${start}${key}: ${formatYamlString(escapeJinjaTags(value))}`;
  const list = (items: readonly string[]): string => `[${items.map(escapeJinjaTags).map(formatYamlString).join(", ")}]`;
  return `${start}${key}: ${"written_by" in value ? `{ written_by: ${list(value.written_by)} }` : list(value)}`;
}
