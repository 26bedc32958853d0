import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { ExpectedError } from "../../kit/expected-error.ts";

interface InventoryFile {
  readonly path: string;
  readonly text: string;
  /** The group or host whose variables the file defines, or null if the file lists hosts. */
  readonly about: { readonly kind: "group" | "host"; readonly name: string } | null;
  readonly isBesidePlaybook?: boolean;
}

interface InventoryFiles {
  readonly files: readonly InventoryFile[];
  /** The files in the inventory that Ansible would skip. */
  readonly ignored: readonly string[];
  /** Variable directories above the inventory, which Ansible reads only for a playbook beside them. */
  readonly nearby: readonly string[];
}

const VARIABLES = { group_vars: "group", host_vars: "host" } as const;
const IGNORED = /(~|\.(orig|bak|swp|rpm|cfg|retry|pyc|pyo|rst|md|txt))$/;
/** Of several files for one group or host, Ansible reads only the first in this order. */
const EXTENSIONS = ["", ".yml", ".yaml", ".json"];

/** Reads inventories, each a file or a directory, and their `group_vars` and `host_vars`, in Ansible's order. */
export function readInventoryFiles(paths: readonly string[], playbookDirectories: readonly string[]): InventoryFiles {
  try {
    const ignored: string[] = [];
    const directories = paths.map((path) => (isDirectory(path) ? path : dirname(path)));
    const all = [...directories, ...playbookDirectories];
    const position = (directory: string): number => all.findIndex((other) => resolve(other) === resolve(directory));
    const lists = paths.flatMap((path) => filesUnder(path, (file) => !IGNORED.test(file), ignored));

    const variables = all.flatMap((directory, index) =>
      position(directory) < index
        ? []
        : variableFiles(directory, ignored).map((file) => ({ ...file, isBesidePlaybook: index >= directories.length })),
    );

    const above =
      playbookDirectories.length > 0
        ? []
        : directories.flatMap((directory) => [join(directory, ".."), join(directory, "../..")]);

    return {
      files: [...lists.map((file) => ({ ...file, about: null })), ...variables],
      ignored,
      nearby: above
        .flatMap((directory) => Object.keys(VARIABLES).map((name) => join(directory, name)))
        .filter(existsSync),
    };
  } catch (error) {
    const hint = "give the inventory's file or directory, as ansible -i has it";
    throw new ExpectedError((error as Error).message, { code: "inventory-unread", hint, cause: error });
  }
}

function variableFiles(dir: string, ignored: string[]): InventoryFile[] {
  const isRead = (path: string): boolean => /\.(ya?ml|json)$|[\\/][^.\\/~]+$/.test(path);
  const present = namesIn(dir);
  return Object.entries(VARIABLES).flatMap(([directory, kind]) => {
    const names = present.includes(directory) ? namesIn(join(dir, directory)) : [];
    return names.flatMap((entry) => {
      const path = join(dir, directory, entry);
      const name = entry.replace(/\.(ya?ml|json)$/, "");
      if (EXTENSIONS.map((extension) => name + extension).find((file) => names.includes(file)) === entry)
        return filesUnder(path, isRead, ignored).map((file) => ({ ...file, about: { kind, name } }));
      ignored.push(path);
      return [];
    });
  });
}

function filesUnder(
  path: string,
  isRead: (path: string) => boolean,
  ignored: string[],
): { path: string; text: string }[] {
  if (!isDirectory(path)) return [{ path, text: readFileSync(path, "utf8") }];
  const inside = namesIn(path)
    .filter((name) => !Object.hasOwn(VARIABLES, name) && name !== "vars_plugins")
    .map((name) => join(path, name));
  ignored.push(...inside.filter((file) => !isRead(file)));
  return inside.filter(isRead).flatMap((file) => filesUnder(file, isRead, ignored));
}

function isDirectory(path: string): boolean {
  return statSync(path).isDirectory();
}

/** Lists a directory in sorted order, skipping hidden files and dangling symlinks. */
function namesIn(directory: string): readonly string[] {
  return readdirSync(directory)
    .filter((name) => !name.startsWith(".") && existsSync(join(directory, name)))
    .sort();
}
