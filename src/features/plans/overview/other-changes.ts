import type { PlanPart } from "../../../model/document/plan-statement.ts";
import type { RoleChange } from "../../../model/observed/rollback-events.ts";
import { parseUnit } from "../../../model/unit.ts";
import { code, list, nodeNames, type Phrase, phrase, pullRequestLink, strong } from "../../../output/text/phrase.ts";
import { distinct, groupAlike, unitNames } from "./effects.ts";
import type { ShownUnit } from "./shown-units.ts";

/** A commit of main that changed a unit. `pullRequest` is null for a direct push. */
export interface EarlierChange {
  readonly commit: string;
  readonly pullRequest: number | null;
  /** The units of this change that the promotion would leave behind, if there are any. */
  readonly rest?: readonly string[];
  /** Set if the promoted change does nothing to the stage but take this one out of the release. */
  readonly isUndone?: true;
  /** Set if its revert may start older code on newer data. */
  readonly revertsBelowData?: true;
}

/** The changes from which the work of one unit in one part of a plan comes, newest first. */
export interface WorkOrigin {
  readonly unit: string;
  readonly part: PlanPart;
  readonly nodes: readonly string[];
  readonly changes: readonly EarlierChange[];
}

/** The origins of a plan's earlier work. One is missing if it is not known. */
export type EarlierChanges = readonly WorkOrigin[];

/** Some work of a unit. Without a part or nodes, it stands for all of them. */
interface WorkSelection {
  readonly unit: string;
  readonly part?: PlanPart;
  readonly nodes?: readonly string[];
}

/** Returns the changes behind some work. */
export function changesOf(works: readonly WorkSelection[], earlier: EarlierChanges): readonly EarlierChange[] {
  const isWanted = (origin: WorkOrigin): boolean => {
    const own = new Set(origin.nodes);
    return works.some(
      ({ unit, part = origin.part, nodes }) =>
        unit === origin.unit && part === origin.part && nodes?.some((node) => own.has(node)) !== false,
    );
  };
  return earlier.filter(isWanted).flatMap(({ changes }) => changes);
}

/** Names the changes that some work brings to nodes, or returns null if they are not known. */
export function nameOrigins(works: readonly WorkSelection[], earlier: EarlierChanges): Phrase | null {
  const changes = changesOf(works, earlier).filter(({ isUndone }) => !isUndone);
  const inOrder = changes.toSorted((a, b) => (a.pullRequest ?? 0) - (b.pullRequest ?? 0));
  return changes.length === 0 ? null : nameChanges(inOrder);
}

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

/** Returns the warning that promoting this change releases earlier ones, or nothing if it does not. */
export function carriedWarning(units: readonly ShownUnit[], earlier: EarlierChanges): readonly Phrase[] {
  const carried = units.flatMap(({ unit, carries }) =>
    carries === undefined
      ? []
      : { unit, stage: carries.stage, changes: changesOf([{ unit, part: "released" }], earlier) },
  );
  if (carried.length === 0) return [];
  if (isRevert(carried)) return [phrase`Promoting this ${describeCarried(carried)}.`, ...describeRest(carried)];

  return [
    phrase`${strong("Promoting this")} ${describeCarried(carried)}.`,
    ...describeRest(carried),
    ...describeChoice(units, carried),
  ];
}

/** A revert is no advice for the correction of a failed change, or if the change can be promoted without the earlier work. */
function describeChoice(units: readonly ShownUnit[], carried: readonly CarriedChange[]): readonly Phrase[] {
  const carrying = units.filter(({ carries }) => carries !== undefined);
  const failed = distinct(carrying.flatMap(({ carries }) => carries?.failed_on ?? []));
  if (carrying.every(({ carries }) => carries?.failed_on !== undefined))
    return [phrase`That work has failed on ${nodeNames(failed)}, where this merge is tried in its place.`];

  const changing = units.filter(({ works }) =>
    works.some(({ part, when, items }) => part === "this-change" && when === "later" && items.length > 0),
  );
  const hasOwnWork = ({ works }: ShownUnit): boolean =>
    works.some(({ part, items }) => part === "this-change" && items.length > 0);
  if (changing.length > 0 && !carrying.some(hasOwnWork)) {
    const command = ["/rollcall promote", ...changing.map(({ unit }) => unit)].join(" ");
    return [phrase`To ship this change alone, comment ${code(command)}.`];
  }

  return [
    phrase`Only if the earlier work must not ship, ${describeRevert(carried)} before you promote.`,
    ...describeRevertRisk(carried),
  ];
}
