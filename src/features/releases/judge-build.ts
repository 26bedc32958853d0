import { roleManifestPath } from "../../desired/layout.ts";
import type { PlanDocument } from "../../model/document/plan-document.ts";
import { itemName } from "../../model/node/resource-name.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { hasReason, unitOfItem } from "../../observed/recorded-items.ts";
import { needsPerson, type Objection } from "../../plan/unattended/needs-person.ts";
import { WAITING_REASONS } from "../../resources/compose/release/stopped-stack.ts";
import { type RecordedFleet, readBoard } from "../board/read-board.ts";
import { readAdmittedWork } from "../plans/admitted-work.ts";
import { recomputePlan } from "../plans/recomputed-plan.ts";
import type { Build, BuildBase } from "./build.ts";
import { listUntouchedStacks } from "./build-edit.ts";
import { findDisorder } from "./build-fate.ts";
import { buildRecordPath, readBuildRecords } from "./build-records.ts";
import { findInvalidValues, judgeValues } from "./judge-values.ts";
import { type BuildPorts, type ReleasePorts, readObserved, requireAnswer, requireValidFleet } from "./release-ports.ts";
import type { ReleaseEnding, Verdict } from "./release-result.ts";
import { mayRepeatFault, readReviewedRollbacks } from "./rolled-back-builds.ts";

/** Plans the commit that a merge would give. Returns why `release` must not merge it, or null if it may. */
export async function judgeMerge(
  ports: BuildPorts,
  build: Build,
  main: BuildBase,
  merge: string,
): Promise<Verdict | null> {
  const fleet = requireValidFleet(await readBoard(ports));
  const { observedState } = fleet;
  const plan = await recomputePlan(ports, { base: main.commit, merge, observed: observedState.commit });
  if ("gone" in plan || plan.blocks.length > 0) return describeFailedPlan(ports, build, main, merge);

  const disorder = await findDisorder(ports, build, main);
  if (disorder !== null) return { ending: disorder };
  if (main.record === undefined && (await hasFormerRole(ports, build.application, main.commit)))
    return { ending: "former-role" };

  const objection = await findObjection(ports, build, { observedState, head: main.commit }, plan);
  if (objection !== null) return { ending: objection };

  const { unused, indirect } = judgeValues(build, main.files, (await ports.repository.at(merge)) ?? main.files);
  if (unused.length > 0) return { ending: "unused-value", detail: unused.join(", ") };
  for (const name of indirect) ports.report(`${name} is used only through the stack's .env, or by an inactive service`);

  const hold = findHold(fleet, build.unit);
  return hold && { ending: hold };
}

async function findObjection(
  ports: BuildPorts,
  build: Build,
  { observedState, head }: { readonly observedState: ObservedState; readonly head: string },
  plan: PlanDocument,
): Promise<Objection["kind"] | "rolled-back-elsewhere" | null> {
  const fleet = { builds: ports.builds, observedState, head };
  const change = { units: [build.unit], reviewedRollbacks: await readReviewedRollbacks(fleet, build) };

  // Admitted work costs another plan, and can only remove objections.
  if (needsPerson(plan, observedState, change).length > 0) {
    const { plans: admitted } = await readAdmittedWork(ports, observedState, head);
    const [objection] = needsPerson(plan, observedState, { ...change, admitted });
    if (objection !== undefined) return objection.kind;
  }
  return (await mayRepeatFault(ports, fleet, build)) ? "rolled-back-elsewhere" : null;
}

/** Says why a plan has not passed, as far as the same plan shows it here. */
export async function describeFailedPlan(
  ports: BuildPorts,
  build: Build,
  main: BuildBase,
  merge: string,
): Promise<Verdict> {
  const { commit: observed } = await readObserved(ports, main);
  const plan = await recomputePlan(ports, { base: main.commit, merge, observed });
  if ("gone" in plan) return { ending: "plan-failed" };
  if (plan.blocks.length === 0)
    return { ending: "plan-failed", detail: "the plan is valid here, so run the check again, and then this job" };

  // A block's message may name nodes, so a public log gets only its code.
  const codes = [...new Set(plan.blocks.map(({ code }) => code))].join(", ");
  const names = findInvalidValues(build, main.files, (await ports.repository.at(merge)) ?? main.files).join(" and ");
  return { ending: "plan-failed", detail: names === "" ? codes : `${codes} in the value of ${names}` };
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
  main: BuildBase & { readonly branch: string },
): Promise<ReleaseEnding | null> {
  // Until a run has ended, the board has earlier results, and nodes whose health is still being watched.
  const merged = await ports.history.newestChange([buildRecordPath(build)], main.commit);
  const run = await findEndedRun(ports, { branch: main.branch, commit: merged ?? main.commit });
  if (run === null) return null;

  const fleet = requireValidFleet(await readBoard(ports));
  if (fleet.board.desired.commit !== main.commit) return null;

  const ending = readResult(fleet, build.unit, run);
  return ending === "applied" && waitsForStart(fleet, build, main) ? "stack-stopped" : ending;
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

/** The board calls a stopped stack applied, although it has neither the new files nor the new image. */
function waitsForStart({ state, observedState }: RecordedFleet, build: Build, main: BuildBase): boolean {
  const untouched = listUntouchedStacks(main.files, build).map((stack) => `compose:${stack}`);
  return state.nodes
    .flatMap(({ name }) => observedState.reports.get(name)?.items ?? [])
    .filter((item) => unitOfItem(item) === build.unit && !untouched.includes(itemName(item)))
    .some((item) => WAITING_REASONS.some((reason) => hasReason(item, reason)));
}

const NO_ANSWER: readonly string[] = ["unreachable", "never-reported", "stale", "down"];

/** A run's conclusion covers all roles, so it only says whether another run will continue by itself. */
function readResult(fleet: RecordedFleet, unit: string, { isBusy, hasFailed }: EndedRun): ReleaseEnding | null {
  const row = fleet.board.units.find((candidate) => candidate.unit === unit);
  if (row === undefined || !row.enforced) return "no-nodes";
  if (row.pending.length === 0 && row.applied.length === 0) return "no-nodes";
  if (row.pending.length === 0) return "applied";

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
      return hasFailed && !isBusy ? "run-failed" : null;
    case "drift":
      return "drift";
    case "waiting":
      if (isBusy) return null;
      return row.pending.some(({ reason }) => NO_ANSWER.includes(reason)) ? "unreachable" : "stopped";
    default:
      return "rollout-failed";
  }
}
