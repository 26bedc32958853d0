import {
  declareAlike,
  type Release,
  runningRelease,
  type StageReleases,
} from "../../../engine/releases/list-releases.ts";
import { changesOf, describeRelease, type MergedFleet } from "../../../engine/releases/release-changes.ts";
import { compareText } from "../../../kit/compare-text.ts";
import { DISCARDS_WRITES } from "../../../model/next-step.ts";
import type { RoleChange, RollbackPin, RollbackSpan } from "../../../model/observed/rollback-events.ts";
import { changesOnlyRules } from "../../../model/observed/rollback-events.ts";
import type { RolloutEventBody } from "../../../model/observed/rollout-event.ts";
import type { RunningVersion } from "../../../plan/releases/running-versions.ts";
import { nameChanges } from "../../../plan/rollback/role-rollback.ts";
import type { Unit } from "../../../units/contract.ts";
import { crossesHandover } from "./other-causes.ts";
import { type Move, type ReviewedMoves, reviewMoves } from "./review-moves.ts";
import { describeStage, type RoleReleases, returnedTo, type Targets } from "./role-releases.ts";
import { commandOf, NOTHING_TO_ROLL_BACK, type RollbackAsked, type RollbackRefusal } from "./rollback-request.ts";

/** A request that may be recorded, in the log with this digest. */
export interface PreparedRollback {
  readonly unit: string;
  readonly log: string;
  readonly event: Extract<RolloutEventBody, { event: "rollback-requested" }>;
  /** Set if it only finishes a rollback whose hold has already ended. */
  readonly hasEnded: boolean;
  /** Whether it undoes a release whose data can go back. */
  readonly canReturnData: boolean;
}

/**
 * Builds the request that takes the stages to their targets. `role` has all stages. The request includes the last one,
 * as long as that holds, or a stage has got nothing since.
 */
export async function prepareRollback(
  unit: Unit,
  role: RoleReleases,
  targets: Targets,
  asked: RollbackAsked,
  fleet: MergedFleet,
): Promise<PreparedRollback | RollbackRefusal> {
  const { last } = role;
  const kept = keptPins(role);
  const moves = await selectMoves(unit.id, targets, kept, fleet);
  const reviewed = await reviewMoves(unit, moves, fleet);

  const pinsByNode = new Map([...kept, ...reviewed.pins.map((pin) => [pin.node, pin] as const)]);
  const pins = [...pinsByNode.values()].sort((a, b) => compareText(a.node, b.node));
  const log = pins.find(({ from }) => from !== null)?.from?.unit_digest;
  if (log === undefined || targets.size === 0) return nothingToRollBack(unit.id, asked);

  const isHeld = last?.endedBy === null;
  // During the hold, a script may repeat its command until that succeeds. Afterwards it can only be a new request.
  if (!isHeld && isFinished(role, moves, kept)) return alreadyReturned(unit.id, targets);

  const undone = [...targets].flatMap(([stage, target]) => releasesAfter(stage, target));
  const isNew = undone.some(({ state }) => state !== "rolled-back");
  const extendsLast = kept.size > 0 && (isHeld || !isNew);
  const earlier = extendsLast ? last : undefined;
  const isContinued = earlier !== undefined && !isNew;
  const span = joinSpans(earlier?.span, await spanOf(unit.id, targets, fleet), role.stages);
  if (await goesTooFar(unit, targets, asked, fleet)) return refuseSeveral(span);

  const refusal = refuseUnsafe(unit.id, asked, reviewed, isContinued);
  if (refusal !== null) return refusal;

  const steps = [...targets].flatMap(([stage, to]) => releasesAfter(stage, to).map((from) => ({ from, to })));
  if (isNew && reviewed.hasOtherResources && (await crossesHandover(unit.id, steps, asked.units, fleet)))
    return {
      code: "not-restorable",
      message: `resources have moved between ${unit.id} and another role since its earlier version`,
    };

  const included = kept.size > 0 ? last?.request : undefined;
  const withEarlier = (key: "changed" | "stays" | "kept" | "irreversible" | "without", more: readonly string[]) => [
    ...new Set([...(included?.[key] ?? []), ...more]),
  ];
  return {
    unit: unit.id,
    log,
    hasEnded: isContinued && earlier.endedBy !== null,
    canReturnData: canReturnData(reviewed),
    event: {
      event: "rollback-requested",
      number: (last?.request.number ?? 0) + 1,
      reason: asked.reason,
      comment: asked.comment,
      pull_request: isContinued ? earlier.request.pull_request : undonePullRequest(asked, span),
      pins,
      span: { ...span, main: isContinued ? earlier.span.main : fleet.main.head },
      left: await describeLeftStages(role, targets),
      without: withEarlier("without", asked.without),
      changed: withEarlier("changed", reviewed.changed),
      stays: withEarlier("stays", [...reviewed.stays, ...reviewed.newSecrets]),
      kept: withEarlier("kept", reviewed.kept),
      irreversible: withEarlier("irreversible", irreversibleSteps(asked, reviewed)),
    },
  };
}

/** With `--to`, the comment may be on another pull request than the one that is undone. */
function undonePullRequest({ to, pullRequest }: RollbackAsked, { changes }: Span): number | null {
  if (to === null && pullRequest !== null) return pullRequest.number;
  return changes.at(-1)?.pull_request ?? null;
}

/** Returns the releases that a stage leaves for a target, oldest first. */
function releasesAfter(stage: StageReleases, target: Release): readonly Release[] {
  const running = runningRelease(stage);
  return running ? stage.releases.slice(stage.releases.indexOf(running), stage.releases.indexOf(target)).reverse() : [];
}

/** Returns the changes that going to these targets takes off the nodes. Earlier rollbacks have undone their own. */
export async function undoneChanges(
  unit: string,
  targets: Targets,
  fleet: MergedFleet,
): Promise<readonly RoleChange[]> {
  const isStillToUndo = ({ state, nodes }: Release): boolean => state !== "rolled-back" || nodes.length > 0;

  const changes = new Map<string, RoleChange>();
  for (const [stage, target] of targets)
    for (const release of releasesAfter(stage, target).filter(isStillToUndo))
      for (const change of await changesOf(unit, stage, release, fleet)) changes.set(change.commit, change);
  return [...changes.values()].sort((a, b) => (a.pull_request ?? 0) - (b.pull_request ?? 0));
}

function isFinished({ stages }: RoleReleases, moves: readonly Move[], kept: ReadonlyMap<string, RollbackPin>): boolean {
  const running = stages.flatMap((stage) => stage.running);
  return (
    moves.every(({ step }) => step === null) &&
    running.every((version) => hasReturned(version, kept.get(version.node.name)))
  );
}

/** Returns whether a node has nothing left to do for its pin. One that has been replaced gets the release like any new machine. */
function hasReturned({ marker, commit }: RunningVersion, pin: RollbackPin | undefined): boolean {
  if (!pin?.from) return true;

  const isInService = marker.result === "converged" && !marker.drained;
  // A change of the drain alone leaves the digest as it is.
  const hasSameContent = marker.digest === pin.to.digest && !changesOnlyRules(pin);
  return isInService && (commit === pin.to.commit || hasSameContent);
}

/** Returns the pins of the stages that have returned. They name the latest visits, so that failed nodes are tried again. */
function keptPins({ stages, last }: RoleReleases): ReadonlyMap<string, RollbackPin> {
  const returned = stages.filter((stage) => returnedTo(stage, last) !== undefined);

  const kept = new Map<string, RollbackPin>();
  for (const { node, marker } of returned.flatMap((stage) => stage.running)) {
    const pin = last?.pins.get(node.name);
    if (pin !== undefined) kept.set(node.name, { ...pin, node: node.name, visit: marker.run_id });
  }
  return kept;
}

/** A node goes back if it has a later release, and that has changed something for it. */
async function selectMoves(
  unit: string,
  targets: Targets,
  kept: ReadonlyMap<string, RollbackPin>,
  { commits }: MergedFleet,
): Promise<readonly Move[]> {
  const moves: Move[] = [];
  for (const [stage, target] of targets) {
    const undone = releasesAfter(stage, target);
    const releaseOf = new Map(undone.flatMap((release) => release.nodes.map((version) => [version, release] as const)));
    for (const running of stage.running) {
      const from = releaseOf.get(running);
      if (from && !(await declareAlike(unit, [running.node], [running.commit, target.commit], commits)))
        moves.push({ running, step: { from, to: target, undone } });
      else if (!kept.has(running.node.name)) moves.push({ running, step: null });
    }
  }
  return moves;
}

type Span = Omit<RollbackSpan, "main">;

async function spanOf(unit: string, targets: Targets, fleet: MergedFleet): Promise<Span> {
  const moving = [...targets].filter(([stage, target]) => releasesAfter(stage, target).length > 0);
  const [oldest] = moving.map(([, target]) => target).sort((a, b) => a.generation - b.generation);
  const releases = moving.flatMap(([stage, target]) => releasesAfter(stage, target));
  releases.sort((a, b) => a.generation - b.generation);
  return {
    target: oldest?.latest.commit ?? "",
    releases: [...new Set(releases.map(({ commit }) => commit))],
    changes: [...(await undoneChanges(unit, targets, fleet))],
  };
}

function joinSpans(earlier: Span | undefined, added: Span, stages: readonly StageReleases[]): Span {
  if (earlier === undefined) return added;

  const attempts = stages.flatMap(({ releases }) => releases.flatMap((release) => [release, release.latest]));
  const generationOf = (commit: string): number =>
    attempts.find((attempt) => attempt.commit === commit)?.generation ?? 0;
  const isFurther = added.target !== "" && generationOf(added.target) < generationOf(earlier.target);
  const [first, second] = isFurther ? [added, earlier] : [earlier, added];
  const changes = new Map(
    [...first.changes, ...second.changes].map((change) => [change.pull_request ?? change.commit, change]),
  );

  return {
    target: first.target,
    releases: [...new Set([...first.releases, ...second.releases])],
    changes: [...changes.values()],
  };
}

/** Names the stages that keep a later release than the one to which the others return. */
async function describeLeftStages({ unit, stages, last, fleet }: RoleReleases, targets: Targets): Promise<string[]> {
  const [target] = targets.values();
  if (target === undefined) return [];

  const staying = stages.filter((stage) => !targets.has(stage) && returnedTo(stage, last) === undefined);
  const left: string[] = [];
  for (const stage of staying) {
    const release = runningRelease(stage);
    if (release === undefined || release.generation <= target.generation) continue;
    if (!(await declareAlike(unit, stage.nodes, [release.commit, target.commit], fleet.commits)))
      left.push(`${describeStage(stage)} still runs ${describeRelease(release)}`);
  }
  return left;
}

function nothingToRollBack(unit: string, { stage, to, pullRequest }: RollbackAsked): RollbackRefusal {
  const place = stage === null ? "" : ` in ${stage}`;
  const release = pullRequest === null ? unit : `${unit} from #${pullRequest.number}`;
  const message =
    to === null
      ? `no node${place} runs ${release} with an earlier version to return to`
      : `no node${place} runs a later release of ${unit} than ${to}`;
  return { code: NOTHING_TO_ROLL_BACK, message };
}

function alreadyReturned(unit: string, targets: Targets): RollbackRefusal {
  const places = [...targets].map(
    ([stage, target]) => `${describeStage(stage)} already runs ${describeRelease(target)}`,
  );
  return { code: NOTHING_TO_ROLL_BACK, message: `nothing changed: ${places.join(", and ")} of ${unit}` };
}

/** Later releases of which nothing can go back, such as a removed account, do not count, because they are no step of their own. */
async function goesTooFar(unit: Unit, targets: Targets, asked: RollbackAsked, fleet: MergedFleet): Promise<boolean> {
  if (asked.allowsSeveral) return false;

  const shorter = new Map<StageReleases, Release>();
  for (const [stage, target] of targets) {
    const [oldest, next] = releasesAfter(stage, target).filter(({ state }) => state === "verified");
    if (oldest !== undefined && next !== undefined) shorter.set(stage, oldest);
  }
  if (shorter.size === 0) return false;

  const laterMoves = await selectMoves(unit.id, shorter, new Map(), fleet);
  return !leavesEverything(await reviewMoves(unit, laterMoves, fleet));
}

function leavesEverything({ restoresAny, stays }: ReviewedMoves): boolean {
  return !restoresAny && stays.length > 0;
}

function refuseSeveral(span: Span): RollbackRefusal {
  return {
    code: "comment-not-allowed",
    message: `this fleet does not allow a comment to go back several releases, as undoing ${nameChanges(span.changes)} would; that needs the command line, or rollback-to in github.allow_comments`,
  };
}

function irreversibleSteps({ withData }: RollbackAsked, reviewed: ReviewedMoves): readonly string[] {
  return withData ? reviewed.irreversibleWithData : reviewed.irreversible;
}

function canReturnData({ irreversible, irreversibleWithData }: ReviewedMoves): boolean {
  return irreversibleWithData.length < irreversible.length;
}

function refuseUnsafe(
  unit: string,
  asked: RollbackAsked,
  reviewed: ReviewedMoves,
  isContinued: boolean,
): RollbackRefusal | null {
  const { unrestorable, stays } = reviewed;
  const irreversible = irreversibleSteps(asked, reviewed);
  if (unrestorable.length > 0)
    return {
      code: "not-restorable",
      message: `the earlier version of ${unit} cannot be restored: ${unrestorable.join("; ")}`,
    };

  // The first request has passed the remaining checks.
  if (isContinued) return null;
  if (leavesEverything(reviewed))
    return { code: NOTHING_TO_ROLL_BACK, message: `cannot roll back ${unit}: ${stays.join("; ")}` };
  if (irreversible.length === 0 || asked.allowsIrreversible) return null;

  const override = commandOf({
    ...asked,
    allowsIrreversible: true,
    withData: asked.withData === true && canReturnData(reviewed),
  });
  const withData = { ...commandOf({ ...asked, withData: true }), effect: DISCARDS_WRITES };
  return {
    code: "irreversible-release",
    message: `the release of ${unit} has a step without rollback: ${irreversible.join("; ")}`,
    hint: [
      {
        ...override,
        before: "unlike a change that fails, it has been in use; if the earlier version can work with the result: ",
        effect: override.withData ? DISCARDS_WRITES : "undoes the release, but not that step",
      },
      ...(!asked.withData && canReturnData(reviewed) ? [withData] : []),
    ],
  };
}
