import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, resolve, sep } from "node:path";
import { workTreeOf } from "../../../adapters/git/git-directory.ts";
import { cached } from "../../../kit/cached.ts";
import { type AnsibleSource, PATH_SETTING } from "../ansible-source.ts";

const DEFAULT_ROLES_PATH = "~/.ansible/roles:/usr/share/ansible/roles:/etc/ansible/roles";
const DEFAULT_COLLECTIONS_PATH = "~/.ansible/collections:/usr/share/ansible/collections";
/** The package `ansible` installs the community's collections here. */
const DEBIAN_PYTHON_PATH = "/usr/lib/python3/dist-packages";

/** Expands a list of paths as Ansible does when it runs in `root`. A variable that is not set stays as it is. */
function expandPaths(list: string, root: string): string {
  const variables: NodeJS.ProcessEnv = { ...process.env, PWD: root };
  return list
    .replaceAll("{{CWD}}", () => root)
    .replace(
      /\$(?:(\w+)|\{(\w+)\})/g,
      (whole, bare?: string, braced?: string) => variables[bare ?? braced ?? ""] ?? whole,
    )
    .replace(/(?<=^|[:,]\s*)~(?=[/:,]|$)/g, () => homedir());
}

/** Opens the Ansible project that contains a directory of playbooks or roles. */
export function ansibleSource(directory: string, extraRolePaths: readonly string[]): AnsibleSource {
  const candidates = [directory, dirname(directory), dirname(dirname(directory))];
  const root =
    candidates.find((candidate) => existsSync(join(candidate, "ansible.cfg"))) ??
    (/^(playbooks|roles)$/.test(basename(directory)) ? dirname(directory) : directory);
  const config = existsSync(join(root, "ansible.cfg")) ? readFileSync(join(root, "ansible.cfg"), "utf8") : "";
  const settings = new Map(
    [...config.matchAll(/^(\w+)[ \t]*[=:][ \t]*(.*?)\s*$/gm)].map(([, key = "", value = ""]) => [
      key,
      PATH_SETTING.test(key) ? expandPaths(value, root) : value,
    ]),
  );

  const given = extraRolePaths.map((path) => resolve(path));
  const searchPath = (...lists: (string | undefined)[]): readonly string[] =>
    lists.flatMap((list) => (list ? expandPaths(list, root).split(":") : [])).map((path) => resolve(root, path.trim()));
  const rolePaths = [
    ...given,
    ...searchPath(process.env.ANSIBLE_ROLES_PATH, settings.get("roles_path") ?? DEFAULT_ROLES_PATH, "roles"),
  ];
  const collectionPaths = [
    ...given,
    ...[directory, root].map((path) => join(path, "collections")),
    ...searchPath(
      process.env.ANSIBLE_COLLECTIONS_PATH ?? process.env.ANSIBLE_COLLECTIONS_PATHS,
      settings.get("collections_path") ?? settings.get("collections_paths") ?? DEFAULT_COLLECTIONS_PATH,
      DEBIAN_PYTHON_PATH,
    ),
  ].map((path) => (basename(path) === "ansible_collections" ? path : join(path, "ansible_collections")));

  // A task may copy any file of the operator's machine, such as a private key, which must not end up in git.
  const allowed = [workTreeOf(root), ...rolePaths, ...collectionPaths]
    .filter(existsSync)
    .map((path) => realpathSync(path) + sep);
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
  return {
    root,
    rolePaths,
    collectionPaths,
    settings,
    resolve,
    kind,
    isSame,
    list,
    size,
    read: (path) => readFileSync(path),
  };
}
