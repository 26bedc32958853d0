import { cached } from "../../../kit/cached.ts";
import { baseName } from "../../../kit/paths.ts";
import { type PlacedTask, roleTasks, textOf } from "../../../resources/ansible-role/analyze-role.ts";
import { isLiterally, shortModuleName } from "../../../resources/ansible-role/role-tasks.ts";
import type { ShippedFiles } from "../../../resources/contract.ts";
import { escapePattern } from "../playbooks/values.ts";
import { type FileReference, referencesIn, referencesInText } from "./file-references.ts";

/** What a text says about the files that Ansible may read for it. */
export interface Reader {
  readonly text: string;
  readonly references: readonly Pick<FileReference, "name" | "subdirectory">[];
}

const ALWAYS_LOADED =
  /^(meta|library|module_utils|\w+_plugins|collections)\/|^(tasks|handlers|defaults|vars)\/main(\.\w+$|$|\/)/;
const SEARCHED_DIRECTORIES = ["tasks", "handlers", "defaults", "vars", "files", "templates"];

/** These find files in ways that the import does not follow. */
const UNFOLLOWED =
  /role_path|search_path|first_found|filetree|csvfile|\bwith_(ini|lines|template)\b|\(\s*["'][\w.]*\b(ini|pipe|lines|unvault)["']/;
const FILE_READ =
  /\b(lookup|query|q)\(\s*["'][\w.]*\b(file|template|fileglob)["']|\{%[-+]?\s*(include|import|from|extends)\b/g;

/** The `src` of these modules is a path on the node. */
const WITH_NODE_SOURCE = /^(file|mount|fetch|slurp)$/;

/** Returns whether Ansible loads a file of a role although nothing names it. */
export function isAlwaysLoaded(name: string): boolean {
  return ALWAYS_LOADED.test(name);
}

const readers = new WeakMap<ShippedFiles[number], Reader>();

export function readerOfFile(file: ShippedFiles[number]): Reader {
  return cached(readers, file, () => {
    const { text, references } = readerOfText(textOf(file));
    return {
      text,
      references: [...references, ...referencesIn([file]), ...roleTasks([file]).flatMap(looseReferences)],
    };
  });
}

export function readerOfText(text: string): Reader {
  const references = referencesInText(text, "");
  const isFollowed = !UNFOLLOWED.test(text) && (text.match(FILE_READ) ?? []).length <= references.length;
  const everything = SEARCHED_DIRECTORIES.map((subdirectory) => ({ name: "*", subdirectory }));
  return { text, references: isFollowed ? references : [...references, ...everything] };
}

/** Returns what else a task may read: the entry points of a role, and the `src` of any module. */
function looseReferences(task: PlacedTask): Reader["references"] {
  const { args } = task;
  const module = shortModuleName(task);
  // The YAML library reads the path `.` as a number.
  if (Object.values(args).some(Number.isNaN))
    return [{ name: "*", subdirectory: module === "include_vars" ? "vars" : "files" }];

  if (/^(include|import)_role$/.test(module))
    return SEARCHED_DIRECTORIES.filter((part) => `${part}_from` in args).map((subdirectory) => ({
      name: `${String(args[`${subdirectory}_from`])}*`,
      subdirectory,
    }));

  const hasComputedArguments = /^(copy|template|unarchive)$/.test(module) && (args.src ?? args.content) === undefined;
  const isOnNode = WITH_NODE_SOURCE.test(module) || isLiterally(args.remote_src, true);
  const name = hasComputedArguments ? "*" : args.src;
  if (name === undefined || isOnNode) return [];

  const known = { copy: ["files"], unarchive: ["files"], template: ["templates"] }[module];
  return (known ?? ["files", "templates"]).map((subdirectory) => ({ name: String(name), subdirectory }));
}

/**
 * Returns whether a reader may lead Ansible to a file of a role, such as `files/motd`. A missing file fails the role on
 * a node, so any doubt counts as yes.
 */
export function mayRead({ text, references }: Reader, name: string): boolean {
  const [top = "", ...below] = name.split("/");
  const isSearched = below.length === 0 || SEARCHED_DIRECTORIES.includes(top);
  const mention = isSearched ? baseName(name) : `${top}/`;
  const isMentioned = text.includes(mention) && new RegExp(`(?<![\\w.-])${escapePattern(mention)}`).test(text);
  return isMentioned || references.some((reference) => mayName(reference, top, below));
}

function mayName({ name, subdirectory }: Reader["references"][number], top: string, below: readonly string[]): boolean {
  const parts = name
    .replace(/\{%.*%\}|\{\{.*?\}\}|\[.*?\]|\?/gs, "*")
    .split("/")
    .filter((part) => !/^\.{0,2}$/.test(part));
  const fits = (pattern: string, part: string): boolean =>
    new RegExp(`^${pattern.split("*").map(escapePattern).join(".*")}$`).test(part);

  // Ansible looks in the subdirectory for the kind of file, and then in the role itself.
  const isInSubdirectory = top === subdirectory || (top === "handlers" && subdirectory === "tasks");
  const isNamedFromRole = parts.some((part) => !part.startsWith("*") && fits(part, top));
  if (!isInSubdirectory && !isNamedFromRole) return false;

  // The last part names the file or a directory above it, and a variable in it may hold further directories.
  const last = (parts.at(-1) ?? "*").replace(/\s+\w+=.*$/s, "");
  const path = [top, ...below];
  return path.some((part, index) => fits(last, part) || fits(last, path.slice(index).join("/")));
}
