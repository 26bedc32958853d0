import { parseUnit, type UnitId, unitId } from "../model/unit.ts";

/** What a path of the fleet repository is (DESIGN §3). */
export type FileKind =
  | { readonly kind: "fleet" }
  | { readonly kind: "node" | "group" | "profile" | "role" | "parcel"; readonly name: string }
  | { readonly kind: "role-file"; readonly role: string }
  /** Looks like desired state and is read by nothing: a wrong ending, a wrong folder. */
  | { readonly kind: "stray"; readonly hint: string }
  /** Files of parcels beside their manifest, known_hosts, allowed_signers, and notes for people. */
  | { readonly kind: "other" };

export const FLEET_FILE = "roster/fleet.yaml";

/** OpenSSH format: the only source of host identity. */
export const KNOWN_HOSTS = "roster/known_hosts";

/** OpenSSH format: who may sign what. */
export const ALLOWED_SIGNERS = "roster/allowed_signers";

export function nodeFile(name: string): string {
  return `roster/nodes/${name}.yaml`;
}

/** Names of the nodes whose files are among these. */
export function nodesIn(paths: readonly string[]): readonly string[] {
  return paths.map(fileKind).flatMap((file) => (file.kind === "node" ? file.name : []));
}

export function profileFile(name: string): string {
  return `roster/profiles/${name}.yaml`;
}

export function roleManifest(role: string): string {
  return `host-roles/${role}.yaml`;
}

export function roleFilesDirectory(role: string): string {
  return `host-roles/${role}/files/`;
}

/** Everything in it belongs to the parcel. */
export function parcelDirectory(parcel: string): string {
  return `parcels/${parcel}/`;
}

export function parcelManifest(parcel: string): string {
  return `${parcelDirectory(parcel)}parcel.yaml`;
}

export function registrationFile(parcel: string): string {
  return `${parcelDirectory(parcel)}registration.yaml`;
}

export function signatureFile(parcel: string): string {
  return `${parcelManifest(parcel)}.sig`;
}

/** Whose file it is; null: no unit's. */
export function unitOfFile(path: string): UnitId | null {
  const file = fileKind(path);
  if (file.kind === "role") return unitId("role", file.name);
  if (file.kind === "role-file") return unitId("role", file.role);
  const parcel = /^parcels\/([^/]+)\/./.exec(path)?.[1];
  return parcel === undefined ? null : unitId("parcel", parcel);
}

/** Where a unit is declared; null: nothing is written down for its kind. */
export function manifestOf(unit: string): string | null {
  const { kind, name = "" } = parseUnit(unit) ?? {};
  if (kind === "role") return roleManifest(name);
  return kind === "parcel" ? parcelManifest(name) : null;
}

const NAMED = [
  ["node", /^roster\/nodes\/([^/]+)\.yaml$/],
  ["group", /^roster\/groups\/([^/]+)\.yaml$/],
  ["profile", /^roster\/profiles\/([^/]+)\.yaml$/],
  ["role", /^host-roles\/([^/]+)\.yaml$/],
  ["parcel", /^parcels\/([^/]+)\/parcel\.yaml$/],
] as const;

export function fileKind(path: string): FileKind {
  if (path === FLEET_FILE) return { kind: "fleet" };
  for (const [kind, pattern] of NAMED) {
    const name = pattern.exec(path)?.[1];
    if (name !== undefined) return { kind, name };
  }
  const role = /^host-roles\/([^/]+)\/files\/./.exec(path)?.[1];
  if (role !== undefined) return { kind: "role-file", role };
  if (!path.startsWith("parcels/") && /\.ya?ml$/i.test(path)) return { kind: "stray", hint: strayHint(path) };
  return { kind: "other" };
}

function strayHint(path: string): string {
  const twin = path.replace(/\.yml$/, ".yaml");
  if (twin !== path && fileKind(twin).kind !== "stray") return `${twin} is read in its place. Keep one of the two.`;
  if (!twin.endsWith(".yaml")) return `Rename it to ${path.replace(/\.[^.]*$/, ".yaml")}, or move it elsewhere.`;
  if (path.startsWith("host-roles/"))
    return "Manifests are host-roles/<role>.yaml; shipped files are in host-roles/<role>/files/.";
  return "rollcall reads roster/fleet.yaml, roster/nodes/<name>.yaml, roster/groups/<name>.yaml and roster/profiles/<name>.yaml.";
}
