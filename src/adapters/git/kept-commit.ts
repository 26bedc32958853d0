import { lstatSync } from "node:fs";
import { basename, join } from "node:path";
import { type Packed, packed, unpacked } from "../../kit/packed.ts";
import { DESIRED_FOLDERS } from "../../model/desired-folders.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { CheckedFiles } from "../../ports/checked-files.ts";
import type { DesiredFiles } from "../../ports.ts";
import { isStaged } from "../files/atomic-write.ts";
import { isYmlManifest } from "../files/desired-entries.ts";
import { hasFilters, type WorkingTree } from "../files/desired-files.ts";
import { readKept, writeKept } from "../files/kept-file.ts";
import { LazyFile } from "../files/lazy-file.ts";
import { lineEndConversion } from "../files/line-endings.ts";
import { once } from "./desired-commits.ts";
import { gitFolderOf } from "./git-folder.ts";
import { idOf, readBlobs } from "./git-objects.ts";
import { runGit } from "./git-process.ts";

/** A commit whose desired files were checked, each of them a regular file. */
interface Kept {
  readonly commit: string;
  /** Nodes without a finding, as `Checked`. */
  readonly nodes: Packed;
  /** All other files: what they say where they are checked and have no finding. */
  readonly others: readonly (readonly [path: string, value?: object])[];
  /** Paths that had other bytes here, whatever git takes them for. */
  readonly differing: readonly string[];
}

interface Checked {
  readonly path: string;
  readonly value: object;
}

const NAME = "rollcall-checked";
const NODES = "roster/nodes/";
/** What most nodes do not have alike. */
const OWN = new Set(["path", "name", "address"]);

/** Of all files so many may have changed before another commit is kept: to read these costs less. */
const MOST_CHANGED = 0.01;

/** Where more have changed than these, all are read. */
const MOST_READ = 1000;

type Changes = ReadonlyMap<string, FileContent | undefined>;

/** What a run has compared: the working tree, and what the commit has that is checked out. */
interface Compared {
  readonly tree: DesiredFiles;
  readonly paths: readonly string[];
  readonly differing: () => readonly string[];
}

/**
 * What earlier runs found files to say, in git's own folder (docs/decisions/035). git tells which files have changed since, by its index and its
 * trees, so that of 10,000 others nothing is asked. Until it is opened it knows nothing and keeps nothing.
 */
export class KeptCommit {
  readonly #root: string;
  readonly #isConverted: (path: string) => boolean;
  readonly #checked: CheckedFiles;
  #open: { readonly file: string; readonly version: string; readonly head: string } | null = null;
  #commit: string | null = null;
  #differing: readonly string[] = [];
  /** By path: what it says; undefined: nothing is known of that. */
  readonly #values = new Map<string, object | undefined>();
  #paths: readonly string[] = [];
  readonly #contents = new Map<string, FileContent>();
  #here: Promise<Changes | null> | undefined;
  readonly #entries = new Map<string, Promise<ReadonlyMap<string, string> | null>>();
  #compared: Compared | null = null;

  constructor(root: string, checked: CheckedFiles) {
    this.#root = root;
    this.#isConverted = lineEndConversion(root);
    this.#checked = checked;
  }

  /** `build`: of this program, whose schemas the values passed; `head`: the commit that is checked out. */
  open(build: string, head: string): void {
    const folder = gitFolderOf(this.#root);
    if (folder === null) return;
    const [file, version] = [join(folder, NAME), JSON.stringify([build, this.#root])];
    this.#open = { file, version, head };
    const kept = readKept<Kept>(file, version);
    if (kept === undefined) return;
    for (const { path, value } of unpacked(kept.nodes) as Checked[]) this.#values.set(path, value);
    for (const [path, value] of kept.others) this.#values.set(path, value);
    this.#paths = [...this.#values.keys()].sort();
    this.#differing = kept.differing;
    this.#commit = kept.commit;
  }

  /** null: all has to be read, and so with the others. */
  async workingTree(): Promise<WorkingTree | null> {
    const changes = await this.#changesHere();
    if (changes === null) return null;
    const files = this.#files(this.#root, changes);
    return { ...files, known: files.read };
  }

  async at(commit: string, origin: string): Promise<DesiredFiles | null> {
    const entries = await this.#near(commit);
    if (entries === null) return null;
    const blobs = await readBlobs(
      this.#root,
      [...entries.values()].filter((id) => id !== ""),
    );
    return this.#files(origin, new Map([...entries].map(([path, id]) => [path, blobs.get(id)])));
  }

  /** What of the working tree has other bytes than the commit that is checked out. */
  async differing(head: string, tree: DesiredFiles): Promise<(() => readonly string[]) | null> {
    const entries = await this.#near(head);
    if (entries === null) return null;
    const isSame = ([path, id]: readonly [string, string]) => {
      const content = tree.read(path);
      return content === undefined ? id === "" : id !== "" && idOf(content, id) === id;
    };
    const differing = once(() => [...entries].flatMap((entry) => (isSame(entry) ? [] : entry[0])).sort());
    const there = [...entries].flatMap(([path, id]) => (id === "" ? [] : path));
    const paths = () => [...this.#paths.filter((path) => !entries.has(path)), ...there];
    if (entries.size > MOST_CHANGED * this.#paths.length) this.compared({ tree, paths: paths(), differing });
    return differing;
  }

  /** After this it is kept. Each path is one of a regular file. */
  compared(compared: Compared): void {
    this.#compared = compared;
  }

  save(): void {
    if (this.#open === null || this.#compared === null) return;
    const { file, version, head: commit } = this.#open;
    const { tree, paths } = this.#compared;
    if (hasFilters(this.#root, paths)) return;
    const differing = this.#compared.differing();
    const dirty = new Set(differing);
    const nodes: Checked[] = [];
    const others: Kept["others"][number][] = [];
    for (const path of paths) {
      const content = dirty.has(path) ? undefined : tree.read(path);
      const known = content === undefined ? undefined : this.#checked.get(content);
      if (known?.path !== path) others.push([path]);
      // Packing writes a reference as a list of one number, which a variable can be too.
      else if (path.startsWith(NODES) && !/\[-?\d/.test(JSON.stringify(known.value)))
        nodes.push({ path, value: known.value });
      else others.push([path, known.value]);
    }
    writeKept(file, version, { commit, nodes: packed(nodes, OWN), others, differing } satisfies Kept);
  }

  #files(origin: string, changes: Changes): DesiredFiles {
    const there = [...changes].flatMap(([path, content]) => (content === undefined ? [] : [path]));
    const others = changes.size === 0 ? this.#paths : this.#paths.filter((path) => !changes.has(path));
    return {
      origin,
      paths: there.length === 0 ? others : [...others, ...there].sort(),
      refused: [],
      read: (path) => (changes.has(path) ? changes.get(path) : this.#read(path)),
      alike: { of: this, but: changes },
    };
  }

  #read(path: string): FileContent | undefined {
    const known = this.#contents.get(path);
    if (known !== undefined || !this.#values.has(path)) return known;
    const content = new LazyFile(`${this.#root}/${path}`, () => this.#isConverted(path));
    this.#contents.set(path, content);
    const value = this.#values.get(path);
    if (value !== undefined) this.#checked.set(content, { path, value });
    return content;
  }

  /** Of the working tree, with what may differ though git says that it does not. */
  #changesHere(): Promise<Changes | null> {
    this.#here ??= this.#commit === null ? Promise.resolve(null) : this.#compareHere(this.#commit);
    return this.#here;
  }

  async #compareHere(commit: string): Promise<Changes | null> {
    const [listed, staged] = await Promise.all([
      this.#ask("ls-files", "-z", "-v", "--cached", "--others", "--exclude-standard", "--modified", "--deleted"),
      this.#ask("diff-index", "--cached", ...COMPARED.slice(1), commit),
    ]);
    if (listed === null || staged === null) return null;
    // `H`: as git knows it, and nobody has told git to look away.
    const here = [...listed.matchAll(/(?<=^|\0)[^H] ([^\0]+)/g)].map(([, path = ""]) => path);
    const changed = new Set([...here, ...staged.split("\0").filter(Boolean), ...this.#differing]);
    const paths = [...changed].filter((path) => !isStaged(basename(path)));
    if (paths.length > MOST_READ || paths.some((path) => path.includes("\ufffd") || isYmlManifest(path))) return null;
    // A file that git no longer lists, but that exists, has become ignored.
    if (paths.some((path) => !listed.includes(` ${path}\0`) && regularFile(`${this.#root}/${path}`) !== undefined))
      return null;
    if (hasFilters(this.#root, [...this.#values.keys(), ...paths])) return null;
    const files = paths.map(
      (path) => [path, regularFile(`${this.#root}/${path}`, () => this.#isConverted(path))] as const,
    );
    return files.some(([, content]) => content === null) ? null : new Map(files as [string, FileContent | undefined][]);
  }

  /** Ids of blobs by path, of all that may not be as in the commit that is kept or as in the working tree; empty: it is not there. */
  #near(commit: string): Promise<ReadonlyMap<string, string> | null> {
    const entries = this.#entries.get(commit) ?? this.#compare(commit);
    this.#entries.set(commit, entries);
    return entries;
  }

  async #compare(commit: string): Promise<ReadonlyMap<string, string> | null> {
    const here = await this.#changesHere();
    if (here === null || this.#commit === null) return null;
    const changed = this.#commit === commit ? "" : await this.#ask("diff-tree", ...COMPARED, this.#commit, commit);
    if (changed === null) return null;
    const paths = [...new Set([...changed.split("\0").filter(Boolean), ...here.keys()])];
    if (paths.length > MOST_READ || paths.some(isYmlManifest)) return null;
    const listed = paths.length === 0 ? "" : await this.#git("ls-tree", "-z", commit, "--", ...paths);
    const entries = listed?.split("\0").filter(Boolean) ?? [];
    // What is no regular file is told by who reads all.
    if (listed === null || entries.some((entry) => !entry.startsWith("100"))) return null;
    const ids = new Map(entries.map((entry) => [entry.slice(entry.indexOf("\t") + 1), entry.split(/[ \t]/, 3)[2]]));
    return new Map(paths.map((path) => [path, ids.get(path) ?? ""]));
  }

  #ask(...words: readonly string[]): Promise<string | null> {
    return this.#git(...words, "--", ...DESIRED_FOLDERS);
  }

  async #git(...words: readonly string[]): Promise<string | null> {
    const { code, out } = await runGit(this.#root, ["-c", "core.fsmonitor=false", ...words]);
    return code === 0 ? out.toString("utf8") : null;
  }
}

const COMPARED = ["-r", "--relative", "--no-renames", "--name-only", "-z"];

/** undefined: nothing is there; null: something else is. */
function regularFile(path: string, isConverted?: () => boolean): LazyFile | undefined | null {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return undefined;
  return stats.isFile() ? new LazyFile(path, isConverted) : null;
}
