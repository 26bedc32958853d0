import { isWithin } from "../../../kit/paths.ts";
import { decodeUtf8 } from "../../../kit/text.ts";
import type { NodeFacts, PathFact } from "../../../model/node/node-facts.ts";
import { MAX_TEXT_BYTES, NO_QUERIES, type NodeQueries } from "../../../model/node/node-query.ts";
import { type Probe, type ProbeQuery, probeAnswerLines, probeKey } from "../../../model/node/probe.ts";
import { ancestorsOf } from "../machine/proposed-role.ts";

export type FoundPath = NonNullable<PathFact["found"]>;

/** Why a path was not read. `limit` also stands for an answer that has not arrived yet. */
export type ReadObstacle = "missing" | "link" | "outside" | "odd-name" | "not-text" | "too-large" | "limit";

/** The most entries of a mounted directory that an import copies. */
export const MAX_DIRECTORY_ENTRIES = 100;
const MAX_PATHS = 5000;
const MAX_TOTAL_BYTES = 32 * 1024 * 1024;

/** A name becomes a path in the repository, where git gives its own files a meaning. */
const PLAIN_NAME = /^(?!\.git(attributes|modules)?[. ]*$|\.\.?$)[\w.@+-][\w.@+ -]{0,199}$/i;

const ENTRIES: Probe = {
  name: "entries",
  script: `for rc_path; do
find "$rc_path" -mindepth 1 -print -name .git -prune | head -n ${MAX_DIRECTORY_ENTRIES + 1} | cut -c1-2000 |
while IFS= read -r rc_line; do rc_answer "$rc_path" "$rc_line"; done
done`,
};

const MOUNT_POINT: Probe = {
  name: "mount-point",
  script: `for rc_path; do rc_answer "$rc_path" "$(stat -c %m -- "$rc_path")"; done`,
};

/**
 * The part of a node's file system that has been read so far. Asking for anything else notes a query, so a caller
 * repeats its work until {@link takeQueries} has none. A file is requested only once its path is known to hold no link.
 */
export class NodeFiles {
  readonly #paths = new Map<string, FoundPath | null>();
  readonly #texts = new Map<string, Uint8Array | null>();
  readonly #probes = new Map<string, readonly string[]>();
  readonly #wanted = { paths: new Set<string>(), texts: new Set<string>(), probes: new Map<string, ProbeQuery>() };
  #bytesLeft = MAX_TOTAL_BYTES;

  /** Returns what is at a path of the project in `directory`. */
  stat(path: string, directory: string): FoundPath | ReadObstacle {
    if (!isWithin(path, directory)) return "outside";

    const names = path.slice(directory.length).split("/").slice(1);
    if (!names.every((name) => PLAIN_NAME.test(name))) return "odd-name";

    const chain = [...ancestorsOf(path), path].filter((ancestor) => isWithin(ancestor, directory));
    const unknown = chain.filter((ancestor) => !this.#paths.has(ancestor));
    for (const ancestor of unknown)
      if (this.#paths.size + this.#wanted.paths.size < MAX_PATHS) this.#wanted.paths.add(ancestor);
    if (unknown.length > 0) return "limit";
    if (chain.some((ancestor) => this.#paths.get(ancestor)?.type === "link")) return "link";
    return this.#paths.get(path) ?? "missing";
  }

  read(path: string, directory: string): { readonly text: string } | ReadObstacle {
    const found = this.stat(path, directory);
    if (typeof found === "string") return found;
    if (found.type !== "file") return "not-text";
    if (found.size > MAX_TEXT_BYTES) return "too-large";

    const bytes = this.#texts.get(path);
    if (bytes === undefined && !this.#wanted.texts.has(path) && found.size <= this.#bytesLeft) {
      this.#bytesLeft -= found.size;
      this.#wanted.texts.add(path);
    }
    if (bytes === undefined || bytes === null) return "limit";

    const text = decodeUtf8(bytes);
    return text === undefined || text.includes("\0") ? "not-text" : { text };
  }

  /** Returns all paths below a directory that {@link stat} has found. */
  list(path: string): readonly string[] | ReadObstacle {
    const entries = this.#ask({ probe: ENTRIES, key: path });
    if (entries === undefined) return "limit";
    if (entries.length > MAX_DIRECTORY_ENTRIES) return "too-large";
    return entries.every((entry) => isWithin(entry, path)) ? entries.toSorted() : "odd-name";
  }

  /** Returns the files at or below a path, or the first of them if there are many. Another disk or a share counts as empty. */
  sampleFiles(path: string, directory: string): readonly string[] {
    const top = this.stat(path, directory);
    if (typeof top === "string") return [];

    const [mountPoint = "/"] = this.#ask({ probe: MOUNT_POINT, key: path }) ?? [];
    if (!isWithin(directory, mountPoint) && isWithin(mountPoint, directory)) return [];

    const paths = top.type === "directory" ? (this.#ask({ probe: ENTRIES, key: path }) ?? []) : [path];
    return paths.filter((entry) => {
      const found = this.stat(entry, directory);
      return typeof found === "string" || found.type === "file";
    });
  }

  #ask(query: ProbeQuery): readonly string[] | undefined {
    if (this.#probes.has(probeKey(query))) return probeAnswerLines(query, { probes: this.#probes });
    this.#wanted.probes.set(probeKey(query), query);
    return undefined;
  }

  takeQueries(): NodeQueries | null {
    const { paths, texts, probes } = this.#wanted;
    if (paths.size + texts.size + probes.size === 0) return null;

    const queries = {
      ...NO_QUERIES,
      paths: [...paths].map((path) => ({ path, hash: false, entries: false })),
      texts: [...texts],
      ...(probes.size > 0 && { probes: [...probes.values()] }),
    };
    for (const wanted of [paths, texts, probes]) wanted.clear();
    return queries;
  }

  add(queries: NodeQueries, facts: Pick<NodeFacts, "paths" | "texts" | "probes">): void {
    for (const { path } of queries.paths) this.#paths.set(path, facts.paths.get(path)?.found ?? null);
    for (const path of queries.texts) this.#texts.set(path, facts.texts.get(path) ?? null);
    for (const query of queries.probes ?? []) this.#probes.set(probeKey(query), probeAnswerLines(query, facts));
  }
}
