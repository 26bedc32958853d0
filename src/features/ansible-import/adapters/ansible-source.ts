import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, resolve, sep } from "node:path";
import { workTreeOf } from "../../../adapters/git/git-directory.ts";
import { cached } from "../../../kit/cached.ts";
import type { AnsibleSource } from "../ansible-source.ts";

/** Opens the Ansible project that contains a directory of playbooks or roles. */
export function ansibleSource(directory: string, extraRolePaths: readonly string[]): AnsibleSource {
  const candidates = [directory, dirname(directory), dirname(dirname(directory))];
  const root =
    candidates.find((candidate) => existsSync(join(candidate, "ansible.cfg"))) ??
    (/^(playbooks|roles)$/.test(basename(directory)) ? dirname(directory) : directory);
  const config = existsSync(join(root, "ansible.cfg")) ? readFileSync(join(root, "ansible.cfg"), "utf8") : "";
  const settings = new Map(
    [...config.matchAll(/^(\w+)[ \t]*[=:][ \t]*(.*?)\s*$/gm)].map(([, key = "", value = ""]) => [key, value]),
  );

  const configured = (
    settings.get("roles_path") ?? "~/.ansible/roles:/usr/share/ansible/roles:/etc/ansible/roles"
  ).split(":");
  const rolePaths = [
    ...extraRolePaths.map((path) => resolve(path)),
    ...[...configured, "roles"].map((path) => resolve(root, path.replace(/^~/, homedir()))),
  ];

  // A task may copy any file of the operator's machine, such as a private key, which must not end up in git.
  const allowed = [workTreeOf(root), ...rolePaths].filter(existsSync).map((path) => realpathSync(path) + sep);
  const kinds = new Map<string, ReturnType<AnsibleSource["kind"]>>();
  const kind: AnsibleSource["kind"] = (path) => cached(kinds, path, () => readKind(path));
  const readKind: AnsibleSource["kind"] = (path) => {
    if (!existsSync(path)) return null;
    const real = realpathSync.native(path) + sep;
    if (!allowed.some((prefix) => real.startsWith(prefix))) return null;
    const stats = statSync(path);
    if (stats.isDirectory()) return "directory";
    return stats.isFile() ? "file" : null;
  };

  // Ansible follows links to directories. `above` has the real paths of the enclosing ones, which a link may lead back to.
  const listBelow = (path: string, above: readonly string[]): string[] => {
    if (kind(path) !== "directory") return [];

    const real = realpathSync.native(path) + sep;
    if (above.some((outer) => outer.startsWith(real))) return [];

    return readdirSync(path)
      .filter((name) => name !== ".git")
      .flatMap((name) =>
        kind(join(path, name)) === "file"
          ? name
          : listBelow(join(path, name), [...above, real]).map((inner) => `${name}/${inner}`),
      );
  };

  const listings = new Map<string, readonly string[]>();
  const list: AnsibleSource["list"] = (path) => cached(listings, path, () => listBelow(path, []).sort());
  const isSame = (path: string, other: string): boolean =>
    path === other || realpathSync.native(path) === realpathSync.native(other);
  const size = (path: string): number => statSync(path).size;
  return { root, rolePaths, settings, resolve, kind, isSame, list, size, read: (path) => readFileSync(path) };
}
