import {
  copyTally,
  countChanges,
  parseTally,
  serializeTally,
  startTally,
  statesCounter,
  type Tally,
} from "../desired/counters/tally.ts";
import { hasDerivedCounters, readCounting } from "../desired/counters/written-counters.ts";
import { changedPaths } from "../desired/generation-fence.ts";
import { FLEET_FILE } from "../desired/layout.ts";
import { RefusedError } from "../kit/expected-error.ts";
import type { CommitChanges, CommitLog } from "../ports/commit-log.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import type { Counting } from "../ports/file-converter.ts";
import type { Repository } from "../ports/repository.ts";

type Converter = DesiredFiles["converter"];

/** The number of commits between two cached tallies, which bounds the history that a later command reads. */
const CACHE_INTERVAL = 200;

/** The number of commits to read at once, after a first page that usually reaches a cached tally. */
const PAGE_SIZE = 12_000;

/** The number of newest commits whose tallies stay in memory, because plans and reports also read earlier commits. */
const RECENT_COMMITS = 3000;

/** Derives the counters of a fleet from its first-parent history. */
export class CounterHistory {
  readonly #repository: Repository;
  readonly #log: CommitLog;
  /** The tallies that this process has computed, by commit. Null means that the commit has written counters. */
  readonly #tallies = new Map<string, Tally | null>();

  constructor(repository: Repository, log: CommitLog) {
    this.#repository = repository;
    this.#log = log;
  }

  /** Returns a view of the repository that adds the derived counters to all files that it reads. */
  repository(): Repository {
    return {
      ...this.#repository,
      workingTree: async () => this.addToWorkingTree(await this.#repository.workingTree()),
      at: async (ref) => {
        const files = await this.#repository.at(ref);
        return files && this.#addCounters(files, ref, "commit");
      },
    };
  }

  addToWorkingTree(files: DesiredFiles): Promise<DesiredFiles> {
    return this.#addCounters(files, "HEAD", "working-tree");
  }

  /** Whatever is not on main counts as one more commit after its base, however many commits it has. */
  async #addCounters(files: DesiredFiles, ref: string, source: "commit" | "working-tree"): Promise<DesiredFiles> {
    if (!hasDerivedCounters(files)) return files;

    const { commit, base } = (await this.#log.locate(ref)) ?? {};
    const counted = base === undefined ? null : await this.#tallyAt(base, files.converter);
    if (counted !== null && source === "commit" && commit === base)
      return { ...files, counters: { ...counted, provisional: false } };

    const baseFiles = base === undefined ? undefined : await this.#repository.at(base);
    const tally = counted === null ? startTally(baseFiles) : copyTally(counted);

    const changes = (baseFiles === undefined ? files.paths : changedPaths(baseFiles, files)).map((path) => ({
      path,
      exists: files.read(path) !== undefined,
      content: statesCounter(path) ? files.read(path) : undefined,
    }));
    countChanges(tally, changes, files.converter);
    return { ...files, counters: { ...tally, provisional: changes.length > 0 } };
  }

  async #tallyAt(head: string, converter: Converter): Promise<Tally | null> {
    const known = this.#tallies.get(head);
    if (known !== undefined) return known;

    const { start, commits } = await this.#readBack(head, converter);
    let tally = start && copyTally(start);
    for (const [index, commit] of commits.entries()) {
      const mode = modeSetBy(commit, converter);
      if (mode === "written") tally = null;
      if (mode === "derived" && tally === null)
        tally = startTally(commit.parent === null ? undefined : await this.#repository.at(commit.parent));
      if (tally === null) continue;

      countChanges(tally, commit.files, converter);
      if (commits.length - index <= RECENT_COMMITS) this.#tallies.set(commit.id, copyTally(tally));

      // Commands rarely ask for old commits, so fewer of their tallies are kept.
      const interval = commits.length - index > 5 * CACHE_INTERVAL ? 10 * CACHE_INTERVAL : CACHE_INTERVAL;
      if ((index + 1) % interval === 0) await this.#log.cache.write(commit.id, serializeTally(tally));
    }

    this.#tallies.set(head, tally);
    return tally;
  }

  /**
   * Reads history back to a known tally, to a commit with written counters, or to the root. Returns the commits oldest
   * first, with the tally before them.
   */
  async #readBack(
    head: string,
    converter: Converter,
  ): Promise<{ readonly start: Tally | null; readonly commits: CommitChanges[] }> {
    const cached = await this.#log.cache.commits();
    let commits: CommitChanges[] = [];
    for (let next: string | null = head; next !== null;) {
      const page = await this.#log.firstParents(next, commits.length === 0 ? CACHE_INTERVAL + 1 : PAGE_SIZE);
      if (page.length === 0) {
        if (!(await this.#log.deepen(next))) throw shallowClone(next);
        continue;
      }

      const known = await this.#firstKnown(
        page.map(({ id }) => id),
        cached,
      );
      const read = await this.#log.changes(page.slice(0, known?.index).reverse(), statesCounter);
      commits = [...read, ...commits];

      if (known !== undefined) return { start: known.tally, commits };
      if (read.some((commit) => modeSetBy(commit, converter) === "written")) break;
      next = page.at(-1)?.parent ?? null;
    }
    return { start: null, commits };
  }

  async #firstKnown(
    ids: readonly string[],
    cached: ReadonlySet<string>,
  ): Promise<{ readonly index: number; readonly tally: Tally | null } | undefined> {
    for (const [index, id] of ids.entries()) {
      const tally = cached.has(id) ? parseTally(await this.#log.cache.read(id)) : this.#tallies.get(id);
      if (tally !== undefined) return { index, tally };
    }
    return undefined;
  }
}

function modeSetBy({ files }: CommitChanges, converter: Converter): Counting["mode"] {
  return readCounting(files.find(({ path }) => path === FLEET_FILE)?.content, converter).mode;
}

function shallowClone(commit: string): RefusedError {
  return new RefusedError({
    code: "shallow-clone",
    message: `the counters are derived from history, and this clone has none before ${commit.slice(0, 12)}`,
    hint: "Run: git fetch --unshallow   (in a workflow: fetch-depth: 0)",
  });
}
