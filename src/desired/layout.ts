import { parseUnit, type UnitId, unitId } from "../model/unit.ts";

/** The classification of a path in the fleet repository. */
export type FileKind =
  | { readonly kind: "fleet" }
  | { readonly kind: "node" | "group" | "profile" | "role" | "parcel"; readonly name: string }
  | { readonly kind: "role-file"; readonly role: string }
  /** A file that looks like desired state but is never read, because of its extension or directory. */
  | { readonly kind: "stray"; readonly hint: string }
  /** Any other file, such as a parcel's payload, known_hosts, allowed_signers or a README. */
  | { readonly kind: "other" };

export const FLEET_FILE = "roster/fleet.yaml";

/** The path of the fleet's OpenSSH known_hosts file, the only trusted source of host keys. */
export const KNOWN_HOSTS = "roster/known_hosts";

/** The path of the OpenSSH allowed_signers file, which lists the keys that may sign. */
export const ALLOWED_SIGNERS = "roster/allowed_signers";

/** The record of the roles and trees that `rollcall vendor` copied into the repository. */
export const VENDOR_FILE = "roster/vendor.yaml";

export function nodeFile(name: string): string {
  return `roster/nodes/${name}.yaml`;
}

/** Returns the names of the nodes whose files appear in `paths`. */
export function nodeNamesInPaths(paths: readonly string[]): readonly string[] {
  return paths.map(fileKind).flatMap((file) => (file.kind === "node" ? file.name : []));
}

export function profileFile(name: string): string {
  return `roster/profiles/${name}.yaml`;
}

export function roleManifestPath(role: string): string {
  return `host-roles/${role}.yaml`;
}

export function roleFilesDirectory(role: string): string {
  return `host-roles/${role}/files/`;
}

/** Returns the directory that holds all files of a parcel, with a trailing slash. */
export function parcelDirectory(parcel: string): string {
  return `parcels/${parcel}/`;
}

export function parcelManifestPath(parcel: string): string {
  return `${parcelDirectory(parcel)}parcel.yaml`;
}

export function registrationFile(parcel: string): string {
  return `${parcelDirectory(parcel)}registration.yaml`;
}

export function signatureFile(parcel: string): string {
  return `${parcelManifestPath(parcel)}.sig`;
}

/** Returns the name of the role that a manifest or shipped file belongs to, or null for other files. */
export function roleOfFile(path: string): string | null {
  const file = fileKind(path);
  if (file.kind === "role") return file.name;
  return file.kind === "role-file" ? file.role : null;
}

/** Returns the role or parcel that a file belongs to, or null if it belongs to neither. */
export function unitOfFile(path: string): UnitId | null {
  const role = roleOfFile(path);
  if (role !== null) return unitId("role", role);
  const parcel = /^parcels\/([^/]+)\/./.exec(path)?.[1];
  return parcel === undefined ? null : unitId("parcel", parcel);
}

/** Returns the path of a role's or parcel's manifest, or null for other kinds of unit. */
export function manifestPathOfUnit(unit: string): string | null {
  const { kind, name = "" } = parseUnit(unit) ?? {};
  if (kind === "role") return roleManifestPath(name);
  return kind === "parcel" ? parcelManifestPath(name) : null;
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
  if (path === VENDOR_FILE) return { kind: "other" };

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

/** The kinds of file that describe the nodes and define their variables. */
export const ROSTER_KINDS: ReadonlySet<string> = new Set(["fleet", "node", "group"]);
