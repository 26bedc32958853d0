import { stableJson } from "../../kit/stable-json.ts";
import { FLUSH_DUE, type NodeFacts, type StepResult } from "../../model/node/node-facts.ts";
import {
  type ChangeRequest,
  type HealthWait,
  type Step,
  stepName,
  type UnitRollback,
} from "../../model/node/node-operation.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { mergeQueries } from "../../model/node/node-query.ts";
import type { OwnedChange, OwnedResource } from "../../model/node/owned-resource.ts";
import type { RollbackOutcome } from "../../model/node/rollback-state.ts";
import type { SavedCopy } from "../../model/node/saved-copy.ts";
import { watchedProcesses, withReplacedProcesses } from "../../model/node/watched-processes.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import type { PlannedSteps } from "../../plan/drift/steps.ts";
import { findStops } from "../../plan/drift/stops.ts";
import { packagedFileQueries } from "../../plan/leftovers/file-evidence.ts";
import { ownedChange } from "../../plan/leftovers/owned-change.ts";
import { authorityToRecord } from "../../plan/status/authority.ts";
import type { ChangeResult, NodeFailure } from "../../ports/transport.ts";
import { servicesRestartedInOtherRoles } from "../node/dependent-restarts.ts";
import type { NodeWork } from "../node/node-work.ts";
import {
  compareWithFacts,
  isTakeover,
  type ObservedNode,
  observeNode,
  roleAndReleasedResourceQueries,
  validateObservation,
} from "../node/observe-node.ts";
import { withShowableRollbackOutput } from "../node/program-output.ts";
import type { RunContext } from "../node/run-context.ts";
import { changedSettingsQueries } from "./changed-settings.ts";
import { type AppliedStepResults, determineNodeOutcome, outcomeWithoutSteps } from "./determine-node-outcome.ts";
import { planFailureLogs } from "./failure-logs.ts";
import { FencingToken } from "./fencing-token.ts";
import { withKeptValidations } from "./keep-validations.ts";
import type { BegunRecords, EarlierPasses, RollbackPlanner } from "./passes.ts";
import { appendPass, isDeferred, nextPass, overwritesOfPass, planPassRecords, planPassRollbacks } from "./passes.ts";
import { savedCopiesOfRun } from "./reported-copies.ts";
import { withDownloadedPrograms } from "./shipped-programs.ts";
import { waitAfterPass, waitAfterRollback } from "./waits.ts";

/** How many requests of one change, over all its passes, may find that another run has changed the node. */
const STALE_ROUNDS = 3;
/** How deeply released directories may be nested and still be removed in one apply. */
const RELEASE_ROUNDS = 12;

export interface ConvergeResult {
  readonly outcome: NodeOutcome;
  /** The last observation, or null if the node could not be checked again. */
  readonly after: ObservedNode | null;
  /** Set if a rollback was requested afterwards and the node did not report its result. */
  readonly isUnreachable?: true;
  /** Whether any step was sent to the node. */
  readonly acted: boolean;
  /**
   * The rollback scripts that were left on the node, one for each unit. The list is empty if this visit cannot be
   * rolled back.
   */
  readonly rollbacks: readonly UnitRollback[];
  /** The result of the rollback, or null if there was none. */
  readonly undo: RollbackOutcome | null;
  /** The copies that the node made of files before it overwrote them. */
  readonly saved?: readonly SavedCopy[];
  /** The ids of the resources whose steps started and had something to do, other than a trial. It is missing if no step was answered. */
  readonly ran?: readonly string[];
  /** The ids of the commands without `undo` that ran, and so prevent the rollback. */
  readonly irreversible?: readonly string[];
  /** Why a failure of this change is not rolled back, if something other than a command prevents that. */
  readonly withheld?: string | undefined;
  /** The wait that followed the last steps. */
  readonly wait?: HealthWait | undefined;
  /** The role that was applied together with this change, if one was. */
  readonly companion?: { readonly unit: string; readonly isUndone: boolean };
  /** The steps and their results. It is missing if the node did not answer. */
  readonly done?: Pick<AppliedStepResults, "steps" | "results" | "recorded" | "answers">;
}

const NOTHING_DONE = { acted: false, rollbacks: [], undo: null } as const;

/**
 * Brings one node to its declared state. The steps and the observation that verifies them share one round trip. If
 * another run changed the node first, the steps are planned again from the node's answer and never replayed. A released
 * directory that the steps have emptied is removed in a further round, because only the second observation shows that
 * it is empty.
 */
export async function convergeNode(
  before: ObservedNode,
  run: RunContext,
  planRollbacks: RollbackPlanner = () => [],
  records: BegunRecords = new Map(),
): Promise<ConvergeResult> {
  let round = await convergeOnce(before, run, () => true, { planRollbacks, records });

  const noSafeguards: Safeguards = { planRollbacks: () => [], records: new Map() };
  for (let more = 0; more < RELEASE_ROUNDS && round.after !== null && hasReleasesLeft(round); more++) {
    const next = await convergeOnce(round.after, run, isReleased, noSafeguards);
    round = { ...next, acted: true, rollbacks: round.rollbacks, ...combinedEffects(round, next) };
  }
  return round;
}

function isReleased({ release }: DriftEntry): boolean {
  return release !== undefined;
}

type Effects = Pick<ConvergeResult, "ran" | "saved">;

function combinedEffects(...parts: readonly Effects[]): Effects {
  return { ran: parts.flatMap(({ ran = [] }) => ran), saved: parts.flatMap(({ saved = [] }) => saved) };
}

function hasReleasesLeft({ outcome, after }: ConvergeResult): boolean {
  if (outcome.outcome !== "not-converged" || after === null || after.facts.isWaitDeferred) return false;

  // A change that has failed is rolled back, and needs the directories of the files that it restores.
  const hasOtherDrift = after.entries.some((entry) => !isReleased(entry) && entry.finding.severity !== "warn");
  return !hasOtherDrift && findStops(after.entries, after.work.roles).actionable.some(isReleased);
}

/** What the node stores beside the steps. */
interface Safeguards {
  readonly planRollbacks: RollbackPlanner;
  readonly records: BegunRecords;
}

/** Applies the drift that `isDue` selects: one pass, and then the passes that it deferred. */
async function convergeOnce(
  before: ObservedNode,
  run: RunContext,
  isDue: (entry: DriftEntry) => boolean,
  safeguards: Safeguards,
  earlier: EarlierPasses | null = null,
  rounds = STALE_ROUNDS,
): Promise<ConvergeResult> {
  const untouched = earlier === null ? NOTHING_DONE : { acted: true, rollbacks: earlier.rollbacks, undo: null };
  const token = new FencingToken(run);
  const redact = (text: string): string => run.secrets.redact(text);

  // A further round is needed only if the request was stale.
  let current = before;
  for (let round = 0; round < rounds; round++) {
    const pass = nextPass(current, isDue, earlier !== null && round > 0);
    const { steps: planned, lastOf, entries: due } = pass;
    const steps = withKeptValidations(await withDownloadedPrograms(planned, current.facts, run), current);
    const owned = ownedOf(current, lastOf);
    if (earlier === null && needsNoRequest(current, steps, owned)) {
      return { outcome: outcomeWithoutSteps(current, run), after: current, ...NOTHING_DONE };
    }

    const startedAt = run.clock.now();
    const epoch = await token.above(current.facts.fence);
    if (epoch === null) return { outcome: fencedOutcome(current), after: null, ...untouched };

    const watched = servicesRestartedInOtherRoles(current.work, due);
    const rollbacks = planPassRollbacks({ ...pass, steps }, current.facts, earlier, safeguards.planRollbacks);
    const records = planPassRecords({ ...pass, steps }, current, earlier, safeguards.records);

    const passes = appendPass(earlier, { facts: current.facts, steps, rollbacks });
    const sent = { acted: passes.steps.length > 0, rollbacks, undo: null };
    const wait = waitAfterPass(current.work, pass, passes);
    const overwrites = overwritesOfPass(pass, earlier);
    const queries = mergeQueries([
      roleAndReleasedResourceQueries(current.work, current.facts),
      changedSettingsQueries(current.work, passes.steps),
      packagedFileQueries(current.work.roles, passes.steps, passes.facts),
    ]);

    const change = { steps, owned, epoch, rollbacks, records, overwrites, queries, ...wait };
    const result = await sendSteps(current, change, run, earlier?.steps.length);
    if (result.kind === "failure") return { outcome: outcomeOf(before.work, result), after: null, ...sent };

    // A stale request ran no step. Another fleet may have adopted the node meanwhile, so the new facts are checked
    // first.
    const answer =
      result.kind === "stale" ? validateObservation(before.work, { kind: "observed", facts: result.facts }) : result;
    if (answer.kind === "failure") return { outcome: outcomeOf(before.work, answer), after: null, ...untouched };

    const facts = keepRestartFlags(before.facts, answer.facts);
    const after = compareWithFacts(before.work, facts, startedAt, run.clock.now(), watched);
    if (result.kind !== "changed") {
      current = after;
      continue;
    }

    const saved = savedCopiesOfRun(result.facts, run.runId);
    const ran = listResourcesThatRan(steps, result.steps);
    const hasSucceeded = result.steps.every(({ state }) => state === "done");
    if (hasSucceeded && pass.deferred.length > 0) {
      const isDueNext = (entry: DriftEntry): boolean => isDeferred(entry, pass.deferred, after.work);
      const rest = await convergeOnce(after, run, isDueNext, safeguards, passes, rounds - round);
      return { ...rest, ...combinedEffects({ ran, saved }, rest) };
    }

    const recorded = isRecorded(owned, result.steps, after);
    const outcome = determineNodeOutcome({
      before: current,
      after,
      steps,
      results: result.steps,
      earlier,
      recorded,
      redact,
    });

    return {
      outcome,
      after,
      ...sent,
      undo: withShowableRollbackOutput(after.work, result.undo),
      saved,
      ran,
      wait: wait.healthWait,
      done: { steps, results: result.steps, recorded, answers: result.facts.probes },
    };
  }

  const message = "another run keeps changing this node; wait for it to end, then apply again";
  return { outcome: { node: before.work.node.name, outcome: "busy", message }, after: current, ...untouched };
}

function listResourcesThatRan(steps: readonly Step[], results: readonly StepResult[]): readonly string[] {
  return results
    .filter(({ state, wasNotNeeded }) => state !== "skipped" && !wasNotNeeded)
    .flatMap(({ index }) => steps[index] ?? [])
    .filter(({ isTrial }) => !isTrial)
    .map(({ resource }) => resource);
}

export type StepsResult =
  | {
      readonly kind: "done";
      readonly results: readonly StepResult[];
      readonly undo: RollbackOutcome | null;
      readonly after: ObservedNode;
    }
  | { readonly kind: "failure"; readonly message: string };

/**
 * Runs steps that do not come from drift, such as a reboot or rollback, then checks the node again. With
 * `more.queries`, only those are read.
 */
export async function applySteps(
  current: ObservedNode,
  steps: readonly Step[],
  run: RunContext,
  more: Pick<Change, "rollBack" | "healthWait" | "queries" | "savesLogs"> = {},
  rounds = STALE_ROUNDS,
): Promise<StepsResult> {
  const epoch = await new FencingToken(run).above(current.facts.fence);
  if (epoch === null) return { kind: "failure", message: fencedOutcome(current).message };

  const startedAt = run.clock.now();
  const wait = more.rollBack === undefined ? {} : waitAfterRollback(current);
  const result = await sendSteps(current, { steps, owned: ownedOf(current, new Map()), epoch, ...wait, ...more }, run);
  if (result.kind === "failure") return result;

  const after = compareWithFacts(current.work, result.facts, startedAt, run.clock.now());
  if (result.kind === "stale") {
    // A stale request ran nothing, and these steps do not depend on the node's state, so it can be sent again.
    if (rounds <= 1) return { kind: "failure", message: "another run changed this node in the meantime" };

    const again =
      more.queries === undefined ? { observed: after } : await observeNode(current.work, run, current.facts.repository);
    if ("outcome" in again) return { kind: "failure", message: again.outcome.message };
    return applySteps(again.observed, steps, run, more, rounds - 1);
  }
  return { kind: "done", results: result.steps, undo: withShowableRollbackOutput(after.work, result.undo), after };
}

function outcomeOf({ node }: NodeWork, { outcome, message, cause }: NodeFailure): NodeOutcome {
  return { node: node.name, outcome, message, ...(cause && { cause }) };
}

function fencedOutcome({ work, facts }: ObservedNode): NodeOutcome {
  const by = facts.fence === null ? "another run" : `run ${facts.fence.runId}`;
  return { node: work.node.name, outcome: "fenced", message: `${by} took over the fleet lock and this node` };
}

function ownedOf(
  { facts, reading, release, work, entries }: ObservedNode,
  lastOf: PlannedSteps["lastOf"],
): OwnedChange {
  const { refused } = findStops(entries, work.roles);
  return ownedChange({ facts, reading, release, lastOf, roles: work.everyRole, only: work.only, refused });
}

/**
 * Returns whether the node needs no request. A node that already matches is not written to, not even in rollcall's own
 * directory, unless its list of owned resources changes or an earlier change is not yet on disk.
 */
function needsNoRequest(current: ObservedNode, steps: readonly Step[], owned: OwnedChange): boolean {
  if (current.facts.unfinished?.has(FLUSH_DUE)) return false;

  const hasNothingToDo = steps.length === 0 && current.release.settled.length === 0;
  return hasNothingToDo && listsAllOwned(owned, current) && !isTakeover(current);
}

/** Returns whether the node already lists every owned resource. A different order is no reason to write to it. */
function listsAllOwned({ after }: OwnedChange, { facts }: ObservedNode): boolean {
  const known = new Set(facts.owned.resources.map((resource) => stableJson(resource)));
  return after.every(({ resource }) => known.has(stableJson(resource)));
}

function isRecorded(owned: OwnedChange, results: readonly StepResult[], { facts }: ObservedNode): boolean {
  const done = new Set(results.filter(({ state }) => state === "done").map(({ index }) => index));
  const listed = owned.after
    .filter(({ only }) => only === null || done.has(only.step) === only.done)
    .map(({ resource }) => resource);
  const resources = facts.owned.resources.filter(({ isUnstored }) => !isUnstored);

  // A role that newly declares another's resource repeats that entry until its own visit, and the node's list has it once.
  const expected =
    listed.length > resources.length
      ? [...new Map(listed.map((resource) => [stableJson(resource), resource])).values()]
      : listed;
  const isSame = (resource: OwnedResource, index: number) =>
    resource === resources[index] || stableJson(resource) === stableJson(resources[index]);
  return expected.length === resources.length && expected.every(isSame);
}

interface Change
  extends Pick<ChangeRequest, "steps" | "rollbacks" | "records" | "overwrites" | "rollBack" | "healthWait"> {
  readonly owned: OwnedChange;
  readonly epoch: number;
  /** What to read after the steps. The default is the state of all roles. */
  readonly queries?: ChangeRequest["queries"];
  /** Whether the visit has failed, so that the node saves its logs first. */
  readonly savesLogs?: true;
}

function sendSteps(
  current: ObservedNode,
  { steps, owned, epoch, queries, savesLogs, ...more }: Change,
  run: RunContext,
  earlierSteps = 0,
): Promise<ChangeResult> {
  const { facts, work } = current;
  const authority = authorityToRecord(work.fleet, facts.authority, run.clock.now());
  const failureLogs = planFailureLogs(current);
  const drains = run.drainsOn?.(work.node.name);
  const request = {
    runId: run.runId,
    fence: { epoch, seen: facts.fence, lastRun: facts.lastRun, ...(authority === undefined ? {} : { authority }) },
    steps,
    owned,
    ...more,
    ...(drains && { drains }),
    ...(work.baseline && { baseline: work.baseline }),
    ...(failureLogs && { failureLogs: { ...failureLogs, ...(savesLogs && { isDue: savesLogs }) } }),
    confidential: work.confidential,
    queries: queries ?? roleAndReleasedResourceQueries(work, facts),
    stepTimeoutMs: work.target.stepTimeoutMs,
  };

  return run.transport.change(work.target, request, (index) => {
    const step = steps[index];
    const isLastStep = index === steps.length - 1;
    const watchMs = isLastStep ? (more.healthWait?.ms ?? 0) : 0;

    run.progress.event({
      kind: "acting",
      node: work.node.name,
      step: earlierSteps + index + 1,
      of: earlierSteps + steps.length,
      ...(watchMs > 0 && { watchMs }),
      what: step === undefined ? "" : stepName(step),
      phase: step?.phase ?? null,
    });
  });
}

/**
 * Keeps the mark on services that an earlier round saw restart by themselves, because a later round that only removes
 * directories does not watch them.
 */
function keepRestartFlags(before: NodeFacts, after: NodeFacts): NodeFacts {
  const restarted = watchedProcesses(before)
    .filter(({ replaced }) => replaced)
    .map(({ key }) => key);
  if (restarted.length === 0) return after;

  return withReplacedProcesses(after, ({ key, replaced }) => replaced || restarted.includes(key));
}
