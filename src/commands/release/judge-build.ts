import { roleManifestPath, roleOfFile } from "../../desired/layout.ts";
import { needsPerson } from "../../plan/unattended/needs-person.ts";
import { recomputePlan } from "../ci/plan/recomputed-plan.ts";
import { type RecordedFleet, readBoard } from "../plan/read-board.ts";
import type { Build, BuildBase } from "./build.ts";
import { buildRecordPath, readBuildRecords } from "./build-records.ts";
import { type ReleasePorts, requireAnswer, requireValidFleet } from "./release-ports.ts";
import type { ReleaseEnding } from "./release-result.ts";

/** Plans the commit that a merge would give. Returns why `release` must not merge it, or null if it may. */
export async function judgeMerge(
  ports: ReleasePorts,
  { unit, role, application }: Build,
  { commit: base, record }: BuildBase,
  merge: string,
): Promise<ReleaseEnding | null> {
  const fleet = requireValidFleet(await readBoard(ports));
  const { observedState } = fleet;
  const plan = await recomputePlan(ports, { base, merge, observed: observedState.commit });
  if ("gone" in plan || plan.blocks.length > 0) return "plan-failed";

  const order = record === undefined ? "older" : await ports.application.orderOf(record.commit);
  if (order === "diverged" || order === "newer") return "diverged";
  if (record === undefined && (await hasFormerRole(ports, application, base))) return "former-role";

  const [objection] = needsPerson(plan, observedState, { units: [unit], reviewedRollback: record?.rollback ?? null });
  const obstacle = objection?.kind ?? findHold(fleet, unit);
  if (obstacle !== null) return obstacle;

  // This plan would count as the review of a push that no run has judged yet.
  const unjudged = await ports.history.changedPaths(observedState.reconciled?.commit ?? base, base);
  return unjudged?.some((path) => roleOfFile(path) === role) ? "earlier-change" : null;
}

/** A renamed role leaves its rollbacks and the order of its builds under its former name. */
async function hasFormerRole({ repository }: ReleasePorts, application: string, commit: string): Promise<boolean> {
  const files = await repository.at(commit);
  const records = [...(await readBuildRecords(repository, commit)).values()];
  return records
    .filter((record) => record.application === application)
    .some(({ role }) => files?.read(roleManifestPath(role)) === undefined);
}

/** Returns the result of a build that main declares, or null while runs may still change it. */
export async function judgeRollout(
  ports: ReleasePorts,
  build: Build,
  main: { readonly branch: string; readonly commit: string },
): Promise<ReleaseEnding | null> {
  // Until a run has ended, the board has earlier results, and nodes whose health is still being watched.
  const merged = await ports.history.newestChange([buildRecordPath(build)], main.commit);
  const run = await findEndedRun(ports, { branch: main.branch, commit: merged ?? main.commit });
  if (run === null) return null;

  const fleet = requireValidFleet(await readBoard(ports));
  if (fleet.board.desired.commit !== main.commit) return null;
  return readResult(fleet, build.unit, run);
}

interface EndedRun {
  readonly hasFailed: boolean;
  /** Whether another run is queued or in progress. */
  readonly isBusy: boolean;
}

/** Returns the last merge run that has ended, if it had this commit. */
export async function findEndedRun(
  { openForge, commits, repository }: ReleasePorts,
  { branch, commit }: { readonly branch: string; readonly commit: string },
): Promise<EndedRun | null> {
  const runs = await requireAnswer(openForge().workflowRuns({ workflow: "reconcile.yml", branch }), "Actions: read");
  const isBusy = runs.some(({ conclusion }) => conclusion === null);
  // A canceled run does not count while another one can continue its work.
  const isReplaced = (conclusion: string): boolean => isBusy && conclusion === "cancelled";
  const last = runs.find(({ conclusion }) => conclusion !== null && !isReplaced(conclusion));
  if (last === undefined || !(await commits.fetch(last.commit))) return null;

  const { descends } = await repository.lineage(last.commit, commit);
  return descends ? { isBusy, hasFailed: last.conclusion !== "success" } : null;
}

/** A merge would end a pause, count as the missing review, or be deployed unseen when a freeze ends. */
function findHold({ board, observedState }: RecordedFleet, unit: string): ReleaseEnding | null {
  if (board.freeze !== undefined && !board.freeze.except.includes(unit)) return "frozen";

  const status = board.units.find((row) => row.unit === unit)?.standing;
  const isUnreviewed = observedState.reconciled?.unreviewed?.units.includes(unit) === true;
  const isStopped = status === "paused" || status === "canceled" || status === "rolled-back";
  return isUnreviewed || isStopped ? "stopped" : null;
}

const NO_ANSWER: readonly string[] = ["unreachable", "never-reported", "stale", "down"];

/** A run's conclusion covers all roles, so it only says whether another run will continue by itself. */
function readResult(fleet: RecordedFleet, unit: string, { isBusy, hasFailed }: EndedRun): ReleaseEnding | null {
  const row = fleet.board.units.find((candidate) => candidate.unit === unit);
  if (row === undefined || !row.enforced) return "no-nodes";
  if (row.pending.length === 0) return row.applied.length > 0 ? "applied" : "no-nodes";

  const hold = findHold(fleet, unit);
  if (hold !== null) return hold;

  switch (row.standing) {
    case "staged":
    case "out-of-hours":
      return "staged";
    case "silent":
    case "down":
      return "unreachable";
    case "due":
      return hasFailed && !isBusy ? "stopped" : null;
    case "waiting":
      if (isBusy) return null;
      return row.pending.some(({ reason }) => NO_ANSWER.includes(reason)) ? "unreachable" : "stopped";
    default:
      return "rollout-failed";
  }
}
