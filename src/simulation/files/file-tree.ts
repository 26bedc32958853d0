import { cached } from "../../kit/cached.ts";
import { baseName, directoryOf, normalizePath } from "../../kit/paths.ts";
import type { FileContent } from "../../model/file-content.ts";

/** An immutable description of a file, directory, link or special file in a simulated file tree. */
export type FileEntry =
  | (Owned & {
      readonly type: "file";
      readonly content: FileContent;
      readonly readable: boolean;
      readonly modifiedMs: number;
    })
  | (Owned & { readonly type: "directory" })
  | (Owned & { readonly type: "link"; readonly target: string })
  /** A device, socket or named pipe. */
  | (Owned & { readonly type: "other" });

interface Owned {
  /** The mode as four octal digits. Links have 0777. */
  readonly mode: string;
  readonly owner: string;
  readonly group: string;
  /** Whether the entry has `chattr +i`, which forbids any change to it or, for a directory, to its entries. */
  readonly immutable: boolean;
}

const ROOT: FileEntry = { type: "directory", mode: "0755", owner: "root", group: "root", immutable: false };

/** A path with the links in its directories resolved. As with lstat, its last component is not followed. */
export type ResolvedPath =
  | { readonly kind: "place"; readonly path: string; readonly directory: string }
  /** An ancestor of the path is missing or is not a directory. */
  | { readonly kind: "no-folder" };

const MAX_LINKS = 40;

/** The file system of a simulated node. All paths are absolute and normalized, as `absolutePath` requires. */
export class FileTree {
  /** The entries by real path, so that most lookups need no link resolution. */
  readonly #entries: Map<string, FileEntry>;
  /** The real paths of all symbolic links, through which other paths may lead. */
  readonly #links = new Set<string>();
  #dropIns = false;
  /** The names in each directory. Most simulations list none, so it is built on first use. */
  #names: Map<string, Set<string>> | null = null;

  /** Creates a copy of `other`, or an empty tree. */
  constructor(other?: FileTree) {
    this.#entries = new Map(other === undefined ? [["/", ROOT]] : other.#entries);
    for (const [path, entry] of this.#entries) if (entry.type === "link") this.#links.add(path);
    this.#dropIns = other?.hasDropIns ?? false;
  }

  /** Whether any `.d` directory has ever held a `.conf` file. If not, the search for drop-ins can be skipped. */
  get hasDropIns(): boolean {
    return this.#dropIns;
  }

  /** Returns the entry at a path without following a final link, like lstat. */
  get(path: string): FileEntry | undefined {
    const entry = this.#entries.get(path);
    if (entry !== undefined || !this.#passesLink(path)) return entry;
    const place = this.place(path);
    return place.kind === "place" ? this.#entries.get(place.path) : undefined;
  }

  /** Returns the entry at a path after following all links, like stat. Returns undefined for a dangling link. */
  follow(path: string): FileEntry | undefined {
    return this.#follow(path, 0);
  }

  place(path: string): ResolvedPath {
    if (path === "/") return { kind: "place", path, directory: "/" };
    const directory = this.#realDirectory(directoryOf(path), 0);
    if (directory === null) return { kind: "no-folder" };
    return { kind: "place", path: below(directory, baseName(path)), directory };
  }

  /** Stores an entry at a real path, as returned by `place`. */
  put(real: string, entry: FileEntry): void {
    if (entry.type === "link") this.#links.add(real);
    else this.#links.delete(real);
    this.#dropIns ||= real.endsWith(".conf") && directoryOf(real).endsWith(".d");
    this.#entries.set(real, entry);
    if (this.#names !== null) addName(this.#names, real);
  }

  remove(real: string): void {
    this.#links.delete(real);
    this.#entries.delete(real);
    this.#names?.get(directoryOf(real))?.delete(baseName(real));
  }

  /** Returns the real paths of all symbolic links. */
  links(): Iterable<string> {
    return this.#links;
  }

  /** Returns the sorted names in the directory at a real path. */
  list(real: string): string[] {
    return [...this.#namesIn(real)].sort();
  }

  isEmpty(real: string): boolean {
    return this.#namesIn(real).size === 0;
  }

  /** Returns the entry at a real path and all entries below it, parents first. */
  subtree(real: string): [string, FileEntry][] {
    const entry = this.#entries.get(real);
    const inner = this.list(real).flatMap((name) => this.subtree(below(real, name)));
    return entry === undefined ? inner : [[real, entry], ...inner];
  }

  /** Returns all entries sorted by path, for comparing a node before and after a change. */
  entries(): [string, FileEntry][] {
    return [...this.#entries].sort(([a], [b]) => (a < b ? -1 : 1));
  }

  #namesIn(real: string): ReadonlySet<string> {
    if (this.#names === null) {
      this.#names = new Map();
      for (const path of this.#entries.keys()) addName(this.#names, path);
    }
    return this.#names.get(real) ?? new Set();
  }

  #follow(path: string, depth: number): FileEntry | undefined {
    const entry = this.get(path);
    if (entry?.type !== "link") return entry;
    const place = this.place(path);
    if (depth > MAX_LINKS || place.kind !== "place") return undefined;
    return this.#follow(linkTarget(place.path, entry.target), depth + 1);
  }

  #passesLink(path: string): boolean {
    for (const link of this.#links) if (path.startsWith(link) && path[link.length] === "/") return true;
    return false;
  }

  #realDirectory(path: string, depth: number): string | null {
    const entry = this.#entries.get(path);
    if (entry?.type === "directory") return path;
    if (entry?.type === "link")
      return depth > MAX_LINKS ? null : this.#realDirectory(linkTarget(path, entry.target), depth + 1);
    if (entry !== undefined || !this.#passesLink(path)) return null;
    const parent = this.#realDirectory(directoryOf(path), depth + 1);
    return parent === null ? null : this.#realDirectory(below(parent, baseName(path)), depth + 1);
  }
}

/** Returns the absolute, normalized path that a link at `path` points to. */
export function linkTarget(path: string, target: string): string {
  return normalizePath(target.startsWith("/") ? target : `${directoryOf(path)}/${target}`);
}

function addName(names: Map<string, Set<string>>, path: string): void {
  if (path !== "/") cached(names, directoryOf(path), () => new Set<string>()).add(baseName(path));
}

function below(directory: string, name: string): string {
  return directory === "/" ? `/${name}` : `${directory}/${name}`;
}
