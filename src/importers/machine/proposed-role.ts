import { plain } from "../../desired/edit/yaml-text.ts";
import { roleFilesDirectory, roleManifest } from "../../desired/layout.ts";
import { directoryOf } from "../../kit/paths.ts";
import { type Account, accountOf } from "../../model/node/accounts.ts";
import type { MachineSurvey } from "../../model/node/machine-survey.ts";
import type { NodeFacts, UnitFact } from "../../model/node/node-facts.ts";
import { isConfigurationOf } from "../../model/node/resource-name.ts";
import { secretInText } from "../../model/secret/secret-in-text.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import { literalText } from "../ansible/inventory/ansible-yaml.ts";
import { readAtStart } from "./named-paths.ts";
import { isSecretName, suspectedLine } from "./suspected-secrets.ts";

/** Why something of a machine is not in its role: stable codes. */
export type MissedReason = "secret" | "private" | "local" | "unreadable" | "failing" | "differs" | "no-dpkg";

export interface Missed {
  readonly what: string;
  readonly reason: MissedReason;
  /** For people; empty when there is nothing to add. */
  readonly detail: string;
}

export interface ProposedResource {
  readonly id: string;
  /** As a manifest has it, in its order. */
  readonly keys: readonly (readonly [string, string | boolean | readonly string[]])[];
  /** What it ships. */
  readonly bytes: Uint8Array | null;
}

export interface ProposedRole {
  readonly resources: readonly ProposedResource[];
  readonly missed: readonly Missed[];
}

/** Folders that every Debian has. */
const EVERYWHERE = new Set([
  ...["/etc", "/etc/default", "/etc/cron.d", "/etc/logrotate.d", "/etc/systemd/system"],
  ...["/opt", "/srv", "/usr/local/bin", "/usr/local/sbin", "/usr/local/lib"],
]);

/** What a machine is, as resources in the order in which another would need them. Nothing of a secret is in it. */
export function proposedRole(survey: MachineSurvey, facts: NodeFacts): ProposedRole {
  const hasPackageList = facts.identity.has.has("dpkg") || survey.packages.length > 0;
  const missed: Missed[] = hasPackageList ? [] : [{ what: "packages", reason: "no-dpkg", detail: "" }];
  const packages = survey.packages.map((name) => resource("package", "name", name, []));
  const paths = [...facts.texts.keys()].filter((path) => facts.paths.get(path)?.found?.type === "file");
  const files = paths.flatMap((path) => {
    const file = fileResource(path, facts);
    if ("id" in file) return file;
    missed.push(file);
    return [];
  });
  for (const what of survey.localFiles ?? [])
    if (!paths.includes(what)) missed.push({ what, reason: "local", detail: "" });
  const shipped = new Set(survey.conffiles);
  const dirs = files.flatMap(({ id }) => {
    const path = id.slice("file:".length);
    return shipped.has(path) || EVERYWHERE.has(directoryOf(path)) ? [] : directoryOf(path);
  });
  const units = [...new Map([...facts.units.values()].map((unit) => [unit.id, unit])).values()];
  const services = units.flatMap((unit) => {
    if (unit.activeState === "failed") missed.push({ what: unit.id, reason: "failing", detail: unit.result });
    const read = readAtStart(unit.fragmentPath, facts);
    const own = files.map(({ id }) => id).filter((id) => isConfigurationOf(unit.id, id) || read.has(id.slice(5)));
    return unitResource(unit, own, new Set(survey.unitFiles)) ?? [];
  });
  const homes = homesOf(survey.unitFiles, facts).filter((path) => facts.paths.get(path)?.found?.type === "directory");
  const directories = [...new Set([...dirs, ...homes])].map((path) =>
    resource("directory", "path", path, ownership(path, facts, "0755")),
  );
  const accounts = serviceAccounts(survey.unitFiles, facts).map(accountResource);
  return { resources: [...packages, ...accounts, ...directories, ...files, ...services], missed };
}

interface ServiceAccount extends Account {
  readonly name: string;
}

/** As which the machine's own units run. */
function serviceAccounts(unitFiles: readonly string[], facts: Pick<NodeFacts, "texts">): readonly ServiceAccount[] {
  const units = unitFiles.map((path) => new TextDecoder().decode(facts.texts.get(path) ?? new Uint8Array()));
  const names = units.flatMap((text) => [...text.matchAll(/^User=([a-z_][\w.-]*)$/gm)].map(([, name = ""]) => name));
  return [...new Set(names)].sort().flatMap((name) => {
    const found = accountOf(name, facts) ?? null;
    return found === null || found.uid === 0 ? [] : { ...found, name };
  });
}

/** Where services keep what they have: nobody makes the home of a system account. */
export function homesOf(unitFiles: readonly string[], facts: Pick<NodeFacts, "texts">): readonly string[] {
  const system = serviceAccounts(unitFiles, facts).filter(({ uid }) => uid < 1000);
  return system.flatMap(({ home }) => (/^\/(var\/lib|srv|opt)\/./.test(home) ? home : []));
}

/** Who may log in is not copied: somebody has to say it. */
function accountResource({ name, uid, home, shell, groups }: ServiceAccount): ProposedResource {
  const more: Keys = groups.length === 0 ? [] : [["groups", groups]];
  return resource("user", "name", name, [["system", uid < 1000], ["home", home], ["shell", shell], ...more]);
}

type Keys = ProposedResource["keys"];

function resource(type: string, key: string, name: string, more: Keys, bytes: Uint8Array | null = null) {
  const keys: Keys = [["type", type], [key, name], ...more];
  return { id: `${type}:${name}`, keys, bytes };
}

function fileResource(path: string, facts: NodeFacts): ProposedResource | Missed {
  const bytes = facts.texts.get(path) ?? null;
  if (bytes === null) return { what: path, reason: "unreadable", detail: "" };
  const secret = secretInText(new TextDecoder().decode(bytes));
  if (secret !== null) return { what: path, reason: "secret", detail: `line ${secret.line}: ${secret.reason}` };
  const line = suspectedLine(new TextDecoder().decode(bytes));
  if (line !== null) return { what: path, reason: "secret", detail: `line ${line}` };
  if (isSecretName(path.slice(path.lastIndexOf("/") + 1)))
    return { what: path, reason: "secret", detail: "by its name" };
  if (!isWorldReadable(path, facts)) return { what: path, reason: "private", detail: "" };
  return resource("file", "path", path, [["source", path.slice(1)], ...ownership(path, facts, "0644")], bytes);
}

function isWorldReadable(path: string, facts: NodeFacts): boolean {
  const allows = (at: string, bit: number): boolean =>
    (Number.parseInt(facts.paths.get(at)?.found?.mode ?? "7", 8) & bit) !== 0;
  return allows(path, 4) && ancestorsOf(path).every((directory) => allows(directory, 1));
}

/** The directories above a path, without the root. */
export function ancestorsOf(path: string): readonly string[] {
  return [...path.matchAll(/(?<=.)\//g)].map(({ index }) => path.slice(0, index));
}

/** What is not the default. */
function ownership(path: string, facts: NodeFacts, mode: string): Keys {
  const found = facts.paths.get(path)?.found;
  if (found === undefined || found === null) return [];
  const { owner, group } = found;
  return Object.entries({ mode: found.mode === mode ? null : found.mode, owner, group }).flatMap(([key, value]) =>
    value === null || value === "root" ? [] : [[key, value] as const],
  );
}

/** One that somebody made or that runs: its state and enablement as they are, and what it reads at its start: `own`. */
function unitResource(unit: UnitFact, own: readonly string[], unitFiles: ReadonlySet<string>): ProposedResource | null {
  if (!unit.reachable || unit.loadState !== "loaded") return null;
  const isUp = unit.activeState === "active";
  if (!isUp && !unitFiles.has(unit.fragmentPath)) return null;
  const isEnabled = unit.unitFileState === "enabled";
  // What a timer or a socket starts is often off, and that says nothing.
  const isOff = unit.activeState === "inactive" && unit.unitFileState === "disabled" && !unit.referenced;
  const state = isUp ? "started" : isOff ? "stopped" : null;
  const keys: Keys = [
    ...(state === null ? [] : [["state", state] as const]),
    ...(isEnabled || unit.unitFileState === "disabled" ? [["enabled", isEnabled] as const] : []),
    ...(isUp && own.length > 0 && unit.id.endsWith(".service") ? [["restart_on", own] as const] : []),
  ];
  return keys.length === 0 ? null : resource("systemd_unit", "name", unit.id, keys);
}

/** The manifest, which only observes, and the files that it ships. */
export function roleWrites(
  role: string,
  hostname: string,
  resources: readonly ProposedResource[],
): readonly FileWrite[] {
  const lines = resources.flatMap(({ keys }) => keys.map(([key, value], index) => keyLine(key, value, index === 0)));
  const text = [
    `role: ${plain(role)}`,
    "version: 1",
    `description: ${JSON.stringify(`What ${hostname} was when it was taken in.`)}`,
    "# It is compared, never changed. When it says what you mean: enforce",
    "mode: observe",
    "syntax: jinja",
    ...(lines.length === 0 ? ["resources: []"] : ["resources:", ...lines]),
    "",
  ].join("\n");
  const files = resources.flatMap(({ keys, bytes }) => {
    const source = keys.find(([key]) => key === "source")?.[1];
    return bytes === null || typeof source !== "string"
      ? []
      : [{ path: roleFilesDirectory(role) + source, text: bytes }];
  });
  return [{ path: roleManifest(role), text }, ...files];
}

function keyLine(key: string, value: string | boolean | readonly string[], isFirst: boolean): string {
  const start = isFirst ? "  - " : "    ";
  if (typeof value === "boolean") return `${start}${key}: ${value}`;
  if (typeof value === "string") return `${start}${key}: ${plain(literalText(value))}`;
  return `${start}${key}: [${value.map(literalText).map(plain).join(", ")}]`;
}
