import { observeAfterWork } from "../../engine/node/await-data-work.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { applyUnrecordedSteps } from "../../engine/visit/apply-unrecorded-steps.ts";
import { ExpectedError } from "../../kit/expected-error.ts";
import { parseSnapshotList, type SnapshotList } from "../../model/data/snapshot.ts";
import { ROOMS, type Room } from "../../model/data/swap-result.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, Step } from "../../model/node/node-operation.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { TRANSFER_MS } from "../../shell/backup/backup-operations.ts";
import { REPOSITORY_READING } from "../../shell/backup/backup-queries.ts";

/** Longer than any limit that the script sets for reading a repository. */
const READING_MS = 900_000;

export interface SnapshotContents {
  /** The image with which each service wrote it. */
  readonly images: ReadonlyMap<string, string>;
  /** The lines of the records that the roles had, if the snapshot has any. */
  readonly records: readonly string[];
  /** Its volumes and paths, and where services had them, as `SERVICE:TARGET`. */
  readonly storage: readonly string[];
}

/** Asks a node about repositories, which the controller never contacts, and runs its backup script. Failures are thrown. */
export class NodeRepository {
  readonly #target: NodeTarget;
  readonly #run: RunContext;

  constructor(target: NodeTarget, run: RunContext) {
    this.#target = target;
    this.#run = run;
  }

  /** Lists the snapshots in the node's own repository, or in that of the node with these names. */
  async listSnapshots(data: string, names: readonly string[] = []): Promise<SnapshotList> {
    return this.#parseList(await this.#read("snapshots", data, ...names));
  }

  /** Lists the snapshots of several stacks or directories with one call of restic. */
  async listSnapshotsOfAll<Data>(
    all: readonly Data[],
    nameOf: (data: Data) => string,
    names: readonly string[] = [],
  ): Promise<readonly { readonly data: Data; readonly list: SnapshotList }[]> {
    if (all.length === 0) return [];

    const queryOf = (data: Data): ProbeQuery => readingQuery("snapshots", nameOf(data), ...names);
    const facts = await this.#ask(all.map(queryOf));
    return all.map((data) => ({ data, list: this.#parseList(this.#answerTo(queryOf(data), facts)) }));
  }

  async readContents(data: string, repository: string, snapshot: string): Promise<SnapshotContents> {
    const lines = await this.#read("contents", data, repository, snapshot);
    const pairs = lines.map((line) => /^image ([\w.-]{1,100}) ([\w./:@-]{1,400})$/.exec(line) ?? []);
    return {
      images: new Map(pairs.flatMap(([, service, image]) => (service && image ? [[service, image] as const] : []))),
      records: lines.flatMap((line) => /^release (.+)/.exec(line)?.[1] ?? []),
      storage: lines.flatMap((line) => /^has (.+)/.exec(line)?.[1] ?? []),
    };
  }

  /** Returns null if the node's present storage does not tell. */
  async readRoom(data: string, repository: string, snapshot: string): Promise<Room | null> {
    const lines = await this.#read("room", data, repository, snapshot);
    return ROOMS.find((room) => lines.includes(`room ${room}`)) ?? null;
  }

  async send(operations: readonly NodeOperation[]): Promise<void> {
    const target = { ...this.#target, visitTimeoutMs: TRANSFER_MS };
    const read = await observeAfterWork(target, NO_QUERIES, ({ busy }) => busy, this.#run);
    if (read.kind === "failure") throw this.#failure(read.message, read.outcome);

    const results = await applyUnrecordedSteps(target, read.facts, { steps: [backupStep(operations)] }, this.#run);
    if ("kind" in results) throw this.#failure(results.message, results.outcome);

    const [result] = results;
    if (result?.state !== "done") throw this.#failure(result?.detail || "the step did not finish");
  }

  async #read(...words: readonly string[]): Promise<readonly string[]> {
    const query = readingQuery(...words);
    return this.#answerTo(query, await this.#ask([query]));
  }

  async #ask(probes: readonly ProbeQuery[]): Promise<NodeFacts> {
    const read = await this.#run.transport.observe(this.#target, { ...NO_QUERIES, probes });
    if (read.kind === "failure") throw this.#failure(read.message, read.outcome);
    return read.facts;
  }

  #answerTo(query: ProbeQuery, facts: NodeFacts): readonly string[] {
    const lines = probeAnswerLines(query, facts);
    if (lines.at(-1) !== "done") throw this.#failure(lines.at(-1) ?? "it gave no answer");
    return lines.slice(0, -1);
  }

  #parseList(lines: readonly string[]): SnapshotList {
    const list = parseSnapshotList(lines);
    if (list === null) throw this.#failure("its list of snapshots cannot be read");
    return list;
  }

  #failure(message: string, code = "backup-failed"): ExpectedError {
    const text = this.#run.secrets.redact(message).slice(0, 1000);
    return new ExpectedError(`${this.#target.name}: ${text}`, { code, hint: "correct that, and repeat the command" });
  }
}

function readingQuery(...words: readonly string[]): ProbeQuery {
  return { probe: REPOSITORY_READING, key: words.join(" "), timeoutMs: READING_MS };
}

export function backupStep(operations: readonly NodeOperation[]): Step {
  return { role: "backup", resource: "backup", needs: [], operations, timeoutMs: TRANSFER_MS };
}
