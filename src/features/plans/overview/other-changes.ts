import type { PlannedUnit } from "../../../model/document/plan-document.ts";
import type { RoleChange } from "../../../model/observed/rollback-events.ts";
import { parseUnit } from "../../../model/unit.ts";
import { code, list, type Phrase, phrase, pullRequestLink, strong } from "../../../output/text/phrase.ts";
import { groupAlike, unitNames } from "./effects.ts";
import { describeNextAction } from "./plan-words.ts";

/** A commit of main that changed a unit. `pullRequest` is null for a direct push. */
export interface EarlierChange {
  readonly commit: string;
  readonly pullRequest: number | null;
  /** The units of this change that the promotion would leave behind, if there are any. */
  readonly rest?: readonly string[];
  /** Set if the promoted change does nothing to the stage but take this one out of the release. */
  readonly isUndone?: true;
  /** Set if the planned change only gives the unit to new nodes, so that its promotion leaves this one waiting. */
  readonly keepsWaiting?: true;
  /** Set if its revert may start older code on newer data. */
  readonly revertsBelowData?: true;
}

/** The earlier changes of each unit, newest first. A unit is missing if they are not known. */
export type EarlierChanges = ReadonlyMap<string, readonly EarlierChange[]>;

/** A unit whose promotion to a stage includes earlier changes. */
export interface CarriedChange {
  readonly unit: string;
  readonly stage: string;
  readonly changes: readonly EarlierChange[];
}

function distinctChanges(changes: readonly EarlierChange[]): readonly EarlierChange[] {
  return groupAlike(changes, ({ commit, pullRequest }) => pullRequest ?? commit).map(([first]) => first);
}

function nameChange({ commit, pullRequest }: EarlierChange): Phrase {
  return pullRequest === null ? phrase`commit ${code(commit.slice(0, 12))}` : pullRequestLink(pullRequest);
}

export function nameChanges(changes: readonly EarlierChange[], name = nameChange): Phrase {
  return changes.length === 0 ? phrase`an earlier change` : list(distinctChanges(changes).map(name));
}

export function nameRoleChanges(changes: readonly RoleChange[]): Phrase {
  return nameChanges(changes.map(({ commit, pull_request }) => ({ commit, pullRequest: pull_request })));
}

function includedChanges(carried: readonly CarriedChange[]): readonly EarlierChange[] {
  return carried.flatMap(({ changes }) => changes.filter(({ isUndone }) => !isUndone));
}

/** Returns whether the promoted change only reverts another one, so that releasing the remaining ones is its purpose. */
export function isRevert(carried: readonly Pick<CarriedChange, "changes">[]): boolean {
  return carried.length > 0 && carried.every(({ changes }) => changes.some(({ isUndone }) => isUndone));
}

/** Says which other changes a promotion releases too, as in `also releases #1 (role web), which has not reached production`. */
export function describeCarried(carried: readonly CarriedChange[]): Phrase {
  const changes = includedChanges(carried);
  const names = nameChanges(changes, (change) => {
    const { rest = [] } = change;
    if (rest.length === 0) return nameChange(change);
    const key = change.pullRequest ?? change.commit;
    const own = carried.filter((change) =>
      change.changes.some(({ pullRequest, commit }) => (pullRequest ?? commit) === key),
    );
    const kinds = new Set([...own.map(({ unit }) => unit), ...rest].map((unit) => parseUnit(unit)?.kind));
    const noun = kinds.size === 1 ? `${[...kinds][0]}s` : "units";
    return phrase`${own.length} of the ${own.length + rest.length} ${noun} of ${nameChange(change)}`;
  });
  if (isRevert(carried))
    return phrase`ships ${names} without ${nameChanges(carried.flatMap((change) => change.changes.filter(({ isUndone }) => isUndone)))}`;

  const stages = list(groupAlike(carried, ({ stage }) => stage).map(([{ stage }]) => phrase`${stage}`));
  const verb = distinctChanges(changes).length > 1 ? "have" : "has";
  return phrase`also releases ${names} (${unitNames(carried.map(({ unit }) => unit))}), which ${verb} not reached ${stages}`;
}

/** Names the units that would stay behind, in one sentence for each change that a promotion would split. */
export function describeRest(carried: readonly CarriedChange[]): readonly Phrase[] {
  return distinctChanges(includedChanges(carried))
    .flatMap((change) =>
      change.rest?.length ? [phrase`The rest of ${nameChange(change)} is ${unitNames(change.rest)}.`] : [],
    )
    .slice(0, MAX_SPLIT_CHANGES);
}

const MAX_SPLIT_CHANGES = 5;

/** Says how to revert the earlier changes, so that a later promotion leaves them out. */
export function describeRevert(carried: readonly CarriedChange[]): Phrase {
  const steps = distinctChanges(includedChanges(carried)).map(({ commit, pullRequest }) =>
    pullRequest === null
      ? code(`/rollcall revert ${commit.slice(0, 12)}`)
      : phrase`${code("/rollcall revert")} on ${pullRequestLink(pullRequest)}`,
  );
  if (steps.length === 0) return phrase`undo the earlier commit with ${code("rollcall revert COMMIT")} and merge that`;
  return phrase`comment ${list(steps)} and merge the revert${steps.length > 1 ? "s" : ""}`;
}

/** Returns the judge's warning, which must follow every advice to revert these changes. */
export function describeRevertRisk(carried: readonly CarriedChange[]): readonly Phrase[] {
  const risky = includedChanges(carried).filter(({ revertsBelowData }) => revertsBelowData);
  if (risky.length === 0) return [];
  return [phrase`The revert of ${nameChanges(risky)} ${strong("may start older code on newer data")}.`];
}

export function keepsWaiting(unit: string, earlier: EarlierChanges): boolean {
  return earlier.get(unit)?.some((change) => change.keepsWaiting) === true;
}

/** Returns the warning that promoting this change releases earlier ones, or nothing if it does not. */
export function carriedWarning(units: readonly PlannedUnit[], earlier: EarlierChanges): readonly Phrase[] {
  const carried = units.flatMap(({ unit, carries }) =>
    carries === undefined || keepsWaiting(unit, earlier)
      ? []
      : { unit, stage: carries.stage, changes: earlier.get(unit) ?? [] },
  );
  if (carried.length === 0) return [];
  if (isRevert(carried)) return [phrase`Promoting this ${describeCarried(carried)}.`, ...describeRest(carried)];

  return [
    phrase`${strong("Promoting this")} ${describeCarried(carried)}.`,
    ...describeRest(carried),
    phrase`To ship this change alone, ${describeRevert(carried)} before you promote.`,
    ...describeRevertRisk(carried),
  ];
}

/** Describes units that this change does not touch. Those that are due are applied by the same run. */
export function unrelatedLines(units: readonly PlannedUnit[], earlier: EarlierChanges): readonly Phrase[] {
  const facts = units.map((unit) => ({
    unit: unit.unit,
    changes: unit.next.because === "heal" ? [] : (earlier.get(unit.unit) ?? []),
    state: describeUnrelated(unit),
  }));
  return groupAlike(facts, ({ changes, state }) => [changes, state]).map((those) => {
    const { changes, state } = those[0];
    const from = changes.length === 0 ? [] : phrase`, from ${nameChanges(changes)}`;
    return phrase`${unitNames(those.map(({ unit }) => unit))}${from}: ${state}`;
  });
}

function describeUnrelated(unit: PlannedUnit): string {
  if (unit.waves.length === 0) return describeNextAction(unit);
  if (unit.round !== undefined) return `round ${unit.round} is due`;
  return unit.next.because === "heal" ? "repairs drift in the same run" : "due anyway, and applied in the same run";
}
