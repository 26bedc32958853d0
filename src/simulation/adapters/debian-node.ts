import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { textContent } from "../../model/text-content.ts";
import { putDirectories, putFile } from "../files/file-operations.ts";
import { FileTree } from "../files/file-tree.ts";
import { MemoryNode } from "../memory-node.ts";
import type { RepositoryPackage } from "../packages/package-repository.ts";
import { unpackSimulatedPackage } from "../packages/packages.ts";

/** Describes how a new in-memory node differs from a plain Debian installation. */
export interface NodeSeed {
  readonly name: string;
  readonly repository?: readonly RepositoryPackage[];
  /** Preinstalled packages from `repository`, as `name=version`, or as `name` for the last listed version. */
  readonly installed?: readonly string[];
  /** Maps paths to file contents. The files are owned by root and have mode 0644. */
  readonly files?: Readonly<Record<string, string>>;
  readonly users?: readonly string[];
  readonly groups?: readonly string[];
}

const DIRECTORIES = [
  "/etc/systemd/system",
  "/home",
  "/lib/systemd/system",
  "/root",
  "/run",
  "/srv",
  "/tmp",
  "/usr/bin",
  "/usr/local/lib",
  "/var/lib",
  STATE_DIRECTORY,
];
const GROUPS = ["adm", "daemon", "nogroup", "shadow", "sudo", "www-data"];

/** Creates a freshly installed in-memory Debian node. The same seed always gives the same node and machine ID. */
export function debianNode(seed: NodeSeed): MemoryNode {
  const node = new MemoryNode(plainDebian());
  for (const group of [...GROUPS, ...(seed.groups ?? [])]) node.groups.add(group);
  for (const user of ["daemon", "nobody", "www-data", ...(seed.users ?? [])]) {
    node.users.set(user, `/home/${user}`);
    node.groups.add(user);
  }

  node.hostKey = seed.name;
  putFile(node, "/etc/machine-id", `${textContent(seed.name).sha256.slice(0, 32)}\n`);
  putFile(node, "/etc/hostname", `${seed.name}\n`);
  for (const [path, text] of Object.entries(seed.files ?? {})) putFile(node, path, text);
  node.repository = seed.repository ?? [];

  for (const name of seed.installed ?? []) {
    const found = node.repository.filter((pkg) => [pkg.name, `${pkg.name}=${pkg.version}`].includes(name)).at(-1);
    if (found === undefined) throw new Error(`the repository of ${seed.name} has no package ${name}`);
    unpackSimulatedPackage(node, found);
  }
  return node;
}

let plain: FileTree | undefined;

function plainDebian(): FileTree {
  if (plain === undefined) {
    const node = new MemoryNode(new FileTree());
    for (const directory of DIRECTORIES) putDirectories(node, directory);
    plain = node.files;
  }
  return plain;
}
