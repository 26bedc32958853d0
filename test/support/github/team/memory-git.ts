import { createHash } from "node:crypto";
import { cached } from "../../../../src/kit/cached.ts";
import { isWithin } from "../../../../src/kit/paths.ts";
import type { FileContent } from "../../../../src/model/file-content.ts";
import { textContent } from "../../../../src/model/text-content.ts";
import type { CommitLog } from "../../../../src/ports/commit-log.ts";
import type { BranchEditor, BranchWriter } from "../../../../src/ports/desired-editor.ts";
import type { DesiredFiles } from "../../../../src/ports/desired-files.ts";
import type { History } from "../../../../src/ports/history.ts";
import type { Repository } from "../../../../src/ports/repository.ts";
import { CounterHistory } from "../../../../src/workspace/counter-history.ts";
import { repositoryFiles } from "../../desired/repository-files.ts";
import { textFiles } from "../../desired/text-files.ts";

/** New file contents by path. Null deletes a file. */
export type Edits = Readonly<Record<string, string | null>>;

interface Commit {
  readonly id: string;
  readonly parents: readonly string[];
  readonly files: Readonly<Record<string, string>>;
}

const MAIN = "origin/main";

/** A git remote as values, for tests that need hundreds of jobs. Lines are merged by position, so edits keep their number. */
export class MemoryGit {
  main = "";
  readonly branches = new Map<string, string>();
  readonly subjects = new Map<string, string>();
  readonly bodies = new Map<string, string>();
  readonly #commits = new Map<string, Commit>();
  readonly #loaded = new Map<string, DesiredFiles>();
  readonly #counted = new Map<string, Promise<DesiredFiles>>();
  readonly #contents = new Map<string, FileContent>();

  commit(parents: readonly string[], edits: Edits): string {
    const all = { ...this.#commits.get(parents[0] ?? "")?.files, ...edits };
    const files = Object.fromEntries(Object.entries(all).filter(([, text]) => text !== null)) as Commit["files"];
    const id = createHash("sha1")
      .update(JSON.stringify([parents, files]))
      .digest("hex");
    this.#commits.set(id, { id, parents, files });
    return id;
  }

  files(commit = this.main): Commit["files"] {
    return this.#commits.get(commit)?.files ?? {};
  }

  /** Returns the merge commit, or null on a conflict. */
  merged(base: string, head: string): string | null {
    const ancestor = this.#mergeBase(base, head);
    const edits: Record<string, string | null> = {};
    for (const path of this.#changed(ancestor, head)) {
      const text = mergeTexts(this.files(ancestor)[path], this.files(base)[path], this.files(head)[path]);
      if (text === null) return null;
      edits[path] = text ?? null;
    }
    return this.commit([base, head], edits);
  }

  /** Lists a commit and its first parents, each with the paths that it changed. */
  log(head = this.main): { commit: string; title: string; paths: string[] }[] {
    return this.#firstParents(head).map(({ id, parents: [parent = ""] }) => ({
      commit: id,
      title: this.subjects.get(id) ?? "",
      paths: this.#changed(parent, id),
    }));
  }

  depthOf(commit: string): number {
    return this.#firstParents(commit).length;
  }

  branchWriter(): BranchWriter {
    return {
      commit: async (parent, writes) =>
        this.commit(
          [parent],
          Object.fromEntries(writes.map(({ path, text }) => [path, text && Buffer.from(text).toString()])),
        ),
      push: async (branch, commit) => {
        if (commit === null) this.branches.delete(branch);
        else this.branches.set(branch, commit);
        return null;
      },
    };
  }

  /** Returns the edits of `git revert` on main, or null on a conflict. */
  reverting(commit: string): Edits | null {
    const [parent] = this.#commits.get(commit).parents;
    const texts = this.#changed(parent, commit).map((path) => [
      path,
      mergeTexts(this.files(commit)[path], this.files()[path], this.files(parent)[path]),
    ]);
    if (texts.some(([, text]) => text === null)) return null;
    return Object.fromEntries(texts.map(([path, text]) => [path, text ?? null]));
  }

  /** Returns the ports of a job that has checked out this commit. */
  ports(checkout: string): { repository: Repository; history: History; branch: BranchEditor } {
    const resolve = (ref: string): Commit | undefined =>
      this.#commits.get(ref === "HEAD" ? checkout : ref === MAIN ? this.main : ref) ??
      [...this.#commits.values()].find(({ id }) => ref.length >= 7 && id.startsWith(ref)) ??
      (ref.endsWith("^") ? this.#commits.get(resolve(ref.slice(0, -1))?.parents[0] ?? "") : undefined);
    const at = async (ref: string) => {
      const commit = resolve(ref);
      return commit && this.#load(commit.id);
    };
    const changes = (head: string): Commit[] =>
      this.#firstParents(head).filter(({ id, parents }) => this.#changedListed(parents[0] ?? "", id).length > 0);
    const plain: Repository = {
      at,
      readCommitted: async (ref, root) => {
        const files = Object.entries(this.files(resolve(ref)?.id ?? "")).filter(([path]) => isWithin(path, root));
        return new Map(files.map(([path, text]) => [path, textContent(text)]));
      },
      workingTree: async () => (await at("HEAD")) ?? textFiles({}),
      main: async () => ({ branch: MAIN, commit: this.main }),
      remote: async () => "github.com/acme/fleet",
      status: async () => {
        const merged = this.#ancestors(this.main).has(checkout);
        return { git: true, head: checkout, dirty: [], mainBranch: MAIN, merged, behind: null, unpushed: false };
      },
      lineage: async (head, recorded) => ({
        shallow: false,
        descends: recorded === null || this.#ancestors(head).has(recorded),
        same: recorded !== null && this.#changedListed(recorded, head).length === 0,
        newest: null,
        recordedFleetFile: undefined,
      }),
    };
    const log: CommitLog = {
      locate: async (ref) => {
        const commit = resolve(ref)?.id;
        return commit === undefined ? undefined : { commit, base: this.#mergeBase(this.main, commit) };
      },
      firstParents: async (head) =>
        this.#firstParents(head).map(({ id, parents }) => ({ id, parent: parents[0] ?? null })),
      changes: (commits) =>
        Promise.all(
          commits.map(async (commit) => {
            const files = await at(commit.id);
            const paths = this.#changedListed(commit.parent ?? "", commit.id);
            const read = (path: string) => ({
              path,
              exists: files?.read(path) !== undefined,
              content: files?.read(path),
            });
            return { ...commit, files: paths.map(read) };
          }),
        ),
      deepen: async () => false,
      cache: { commits: async () => new Set(), read: async () => undefined, write: async () => {} },
    };
    const counting = new CounterHistory(plain, log).repository();
    // Jobs share the counters of a commit, which depend only on where it has left main.
    const countedAt = (ref: string) =>
      this.#commits.has(ref)
        ? cached(this.#counted, `${ref} ${this.#mergeBase(this.main, ref)}`, () => counting.at(ref))
        : counting.at(ref);
    const repository = { ...counting, at: countedAt };
    const history: History = {
      commit: async (ref) => {
        const commit = resolve(ref);
        return (
          commit && {
            id: commit.id,
            firstParent: commit.parents[0] ?? null,
            subject: this.subjects.get(commit.id),
            body: this.bodies.get(commit.id),
          }
        );
      },
      before: async () => null,
      newestChange: async (paths, head = checkout) => {
        const isNamed = (path: string) =>
          paths.some((one) => path === one || path.startsWith(one.replace(/\/?$/, "/")));
        const changed = ({ id, parents: [parent = ""] }: Commit) => [
          ...this.#changedListed(parent, id),
          ...this.#changed(parent, id),
        ];
        let commit = resolve(head);
        while (commit && !changed(commit).some(isNamed)) commit = this.#commits.get(commit.parents[0] ?? "");
        return commit?.id ?? null;
      },
      changesOf: async (path, head) =>
        this.#firstParents(head)
          .filter(({ files, parents: [parent = ""] }) => files[path] !== this.files(parent)[path])
          .map(({ id }) => id),
      changes: async (since, head, max) => {
        const known = this.#ancestors(since);
        return changes(head)
          .flatMap(({ id }) => (known.has(id) ? [] : id))
          .slice(0, max);
      },
      changedFiles: async (since, head, directory) => {
        const base = this.#mergeBase(resolve(since)?.id ?? since, head);
        return this.#changed(base, head)
          .filter((path) => directory === "." || path.startsWith(`${directory}/`))
          .map((path) => ({ path, before: this.files(base)[path] ?? null, after: this.files(head)[path] ?? null }));
      },
      changedPaths: async (since, head) => this.#changedListed(this.#mergeBase(since, head), head),
      merged: async (base, head) => this.merged(base, head),
      merge: async ({ base, ours, theirs }) => {
        const [old, own, other] = [base, ours, theirs].map((bytes) => new TextDecoder().decode(bytes));
        const text = mergeTexts(old, own, other);
        return text == null ? null : new TextEncoder().encode(text);
      },
    };
    const branch: BranchEditor = ({ name, head }) => ({
      exclusively: async (edit) => {
        const { writes, result } = edit((await repository.at(head)) ?? textFiles({}), "0".repeat(32));
        const texts = writes.map(({ path, text }) => [
          path,
          text instanceof Uint8Array ? new TextDecoder().decode(text) : text,
        ]);
        if (writes.length > 0) this.branches.set(name, this.commit([head], Object.fromEntries(texts)));
        return { kind: "done", result };
      },
    });
    return { repository, history, branch };
  }

  #load(commit: string): DesiredFiles {
    return cached(this.#loaded, commit, () => {
      // As in the real adapter, commits share the contents of equal files, by which their parsed forms are cached.
      const files = repositoryFiles(this.files(commit));
      const share = (content?: FileContent) => content && cached(this.#contents, content.sha256, () => content);
      const readLastVersion = (paths: readonly string[]) => {
        const text = this.#firstParents(commit).flatMap((one) => paths.flatMap((path) => one.files[path] ?? []))[0];
        return text === undefined ? undefined : textContent(text);
      };
      const repository = { prefix: "", listTracked: () => [], ...files.repository, readLastVersion };
      return { ...files, repository, read: (path) => share(files.read(path)) };
    });
  }

  /** Returns the listed paths of the desired-state files that differ. */
  #changedListed(from: string, to: string): string[] {
    const before = this.#load(from);
    const after = this.#load(to);
    const paths = [...new Set([...before.paths, ...after.paths])];
    return paths.filter((path) => before.read(path)?.sha256 !== after.read(path)?.sha256);
  }

  #changed(from: string, to: string): string[] {
    const [before, after] = [this.files(from), this.files(to)];
    return Object.keys({ ...before, ...after }).filter((path) => before[path] !== after[path]);
  }

  #firstParents(head: string): Commit[] {
    const commit = this.#commits.get(head);
    return commit === undefined ? [] : [commit, ...this.#firstParents(commit.parents[0] ?? "")];
  }

  #ancestors(head: string): ReadonlySet<string> {
    const found = new Set([head]);
    for (const id of found) for (const parent of this.#commits.get(id)?.parents ?? []) found.add(parent);
    return found;
  }

  #mergeBase(main: string, head: string): string {
    const known = this.#ancestors(head);
    return this.#firstParents(main).find(({ id }) => known.has(id))?.id ?? "";
  }
}

/** Undefined stands for a missing file. Returns null on a conflict. */
function mergeTexts(base?: string, ours?: string, theirs?: string): string | undefined | null {
  if (ours === base || ours === theirs) return theirs;
  if (theirs === base) return ours;
  if (base === undefined || ours === undefined || theirs === undefined) return null;
  const [old = [], own = [], other = []] = [base, ours, theirs].map((text) => text.split("\n"));
  if (old.length === 1 || own.length !== old.length || other.length !== old.length) return null;
  const lines = old.map((line, index) => mergeTexts(line, own[index], other[index]));
  return lines.includes(null) ? null : lines.join("\n");
}
