import type { RepositoryAnswer } from "../../model/data/snapshot.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { type DataSet, lastingStorageOf, storageOf } from "../../resources/data/data-set.ts";
import { BACKUP_ENV_FILE, installedBackup } from "../../resources/data/node-records.ts";
import { REPOSITORY_READING } from "../../shell/backup/backup-queries.ts";
import { IMAGE_VOLUMES } from "../../shell/compose/data/image-volumes.ts";
import type { Unit } from "../../units/contract.ts";
import { backupOf, listUnstartedData } from "../../units/node-data.ts";
import { followedBackupsOf } from "../../units/unit-predicates.ts";
import type { NodeWork } from "./node-work.ts";
import type { RunContext } from "./run-context.ts";

// Before data first starts on a machine, the node's repository is asked whether it has a backup. That takes a request of its
// own, so that a slow repository delays no change or rollback.

/** Longer than the limit that the script sets. */
const ASKING_MS = 300_000;
const BACKED_UP = { probe: REPOSITORY_READING, key: "backed-up", timeoutMs: ASKING_MS };

/** Returns whether the repository can be asked, and some data depends on its answer. */
export function needsRepositoryAnswer({ everyRole }: NodeWork, facts: NodeFacts): boolean {
  if (facts.repository !== undefined || installedBackup(facts) === null) return false;
  return listUnstartedData(everyRole, facts).length > 0;
}

/** Adds an earlier answer, unless the node has got another repository or password since. */
export function withKnownAnswer(facts: NodeFacts, known: RepositoryAnswer | undefined): NodeFacts {
  const isValid = known !== undefined && known.settings === identifySettings(facts);
  return isValid && facts.repository === undefined ? { ...facts, repository: known } : facts;
}

export async function withRepositoryAnswer(work: NodeWork, facts: NodeFacts, run: RunContext): Promise<NodeFacts> {
  if (!needsRepositoryAnswer(work, facts)) return facts;

  const read = await run.transport.observe(work.target, { ...NO_QUERIES, probes: [BACKED_UP] });
  const lines = read.kind === "failure" ? [read.message] : probeAnswerLines(BACKED_UP, read.facts);
  const last = lines.at(-1) ?? "it gave no answer";
  if (last !== "done") {
    const problem = run.secrets.redact(last).slice(0, 300);
    return withProblem(facts, problem, await listDataWithoutStorage(work, facts, run));
  }

  const names = lines.filter((line) => line.startsWith("data ")).map((line) => line.slice("data ".length));
  return { ...facts, repository: { settings: identifySettings(facts), backedUp: new Set(names) } };
}

/** A reading pulls nothing, so the visit inspects the images that are not on the node yet. */
async function listDataWithoutStorage(work: NodeWork, facts: NodeFacts, run: RunContext): Promise<readonly string[]> {
  const sets = listUnstartedData(work.everyRole, facts)
    .map(({ set }) => set)
    .filter((set) => lastingStorageOf(set).length === 0);
  if (sets.length === 0) return [];

  const queriesOf = ({ images }: DataSet): readonly ProbeQuery[] =>
    Array.from(images.values(), (key) => ({ probe: IMAGE_VOLUMES, key }));
  const read = await run.transport.observe(work.target, { ...NO_QUERIES, probes: sets.flatMap(queriesOf) });
  if (read.kind === "failure") return [];

  return sets
    .filter((set) => queriesOf(set).every((query) => probeAnswerLines(query, read.facts).length === 0))
    .map(({ name }) => name);
}

/**
 * Notes that nobody can answer, if a unit is about to start data although the backup is not installed.
 * Returns null otherwise. A check alone must not say so, because a run installs the backup first.
 */
export function withMissingBackup(unit: Unit, { node, everyRole }: NodeWork, facts: NodeFacts): NodeFacts | null {
  if (installedBackup(facts) !== null || facts.repository !== undefined) return null;

  const backup = everyRole.find((role) => backupOf([role]) !== null);
  const isLeftOut = [...node.declines, ...node.claims].some((entry) => entry.unit === backup?.unit);
  if (backup?.mode !== "enforce" || isLeftOut) return null;

  const starting = listUnstartedData(everyRole, facts).filter(({ role }) => role.unit === unit.id);
  // A stack that the backup follows keeps its place, unless it declares storage.
  const mustWait = starting.some(
    ({ set }) =>
      followedBackupsOf(unit).includes(backup.unit) || storageOf(set, "covered", "possible", "presumed").length > 0,
  );
  return mustWait ? withProblem(facts, `${backup.unit} is not applied`) : null;
}

function withProblem(facts: NodeFacts, problem: string, withoutStorage: readonly string[] = []): NodeFacts {
  return {
    ...facts,
    repository: { settings: identifySettings(facts), problem, withoutStorage: new Set(withoutStorage) },
  };
}

function identifySettings(facts: NodeFacts): string {
  const installed = installedBackup(facts);
  return installed === null ? "none" : `${installed.isCurrent} ${facts.paths.get(BACKUP_ENV_FILE)?.found?.sha256}`;
}
