import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Step, UnitRollback } from "../../model/node/node-operation.ts";
import { EARLIER_PASS } from "../../model/node/node-operation.ts";
import type { RecordChange, RecordCopy } from "../../model/node/release-record.ts";
import type { Overwrite } from "../../model/node/saved-copy.ts";
import { resourcesAfterCheckpoint } from "../../plan/drift/checkpoint.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import type { PlannedSteps } from "../../plan/drift/steps.ts";
import { planSteps, RELEASED_ROLE_PREFIX } from "../../plan/drift/steps.ts";
import { findStops } from "../../plan/drift/stops.ts";
import { planRecordChange } from "../../plan/record/next-record.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { overwritesOf } from "../../shell/operations/index.ts";
import type { Assignment } from "../../units/contract.ts";
import type { NodeWork } from "../node/node-work.ts";
import { affectedRoles } from "../node/node-work.ts";
import type { ObservedNode } from "../node/observe-node.ts";

/** Plans the rollback of these steps for each unit of a change. An entry is null if its unit has no rollback. */
export type RollbackPlanner = (steps: readonly Step[], facts: NodeFacts) => readonly (UnitRollback | null)[];

/** What the earlier passes of one change have done. A change has several passes where it has checkpoints. */
export interface EarlierPasses {
  /** The node's facts before the first pass, which a rollback restores. */
  readonly facts: NodeFacts;
  readonly steps: readonly Step[];
  readonly rollbacks: readonly UnitRollback[];
}

export function appendPass(earlier: EarlierPasses | null, pass: EarlierPasses): EarlierPasses {
  return earlier === null ? pass : { ...pass, facts: earlier.facts, steps: [...earlier.steps, ...pass.steps] };
}

export interface ApplyPass extends PlannedSteps {
  readonly entries: readonly DriftEntry[];
  /** Resources that wait until the node has been read again. */
  readonly deferred: readonly DeclaredResource[];
  /** The steps of this pass and those expected of later ones. */
  readonly expected: readonly Step[];
  /** The errors at which roles end. */
  readonly errors: readonly DriftEntry[];
  /** Whether every role of the change ends at an error, so that no wait could alter the result. */
  readonly hasFailed: boolean;
}

/** If another run changed the node between two passes, all drift is due again. */
export function nextPass(
  { work, facts, entries: found }: ObservedNode,
  isDue: (entry: DriftEntry) => boolean,
  wasOvertaken: boolean,
): ApplyPass {
  const roles = affectedRoles(work);
  const selected = found.filter((entry) => isDue(entry) || (wasOvertaken && entry.finding.severity !== "warn"));

  // As after a failed step, the services of other roles are not restarted for a part of the change.
  const errors = findStops(selected, roles).final;
  const hasFailed = errors.length > 0 && work.roles.every(({ name }) => errors.some(({ role }) => role.name === name));
  const due = hasFailed ? selected.filter((entry) => !isDeferred(entry, [], work)) : selected;

  const whole = planSteps(due, roles, facts);
  const deferred = resourcesAfterCheckpoint(due, work.roles);
  if (deferred.length === 0) return { ...whole, entries: due, deferred, expected: whole.steps, errors, hasFailed };

  const entries = due.filter((entry) => !isDeferred(entry, deferred, work));
  const { steps, lastOf } = planSteps(entries, roles, facts);

  // A service that a package has just started must still be restarted for the files that follow, but the next pass
  // will find it running. So the restarts that are known now are noted now.
  const notes = whole.steps
    .slice(steps.length)
    .flatMap(({ operations }) => operations.filter((operation) => operation.do === "note-pending"));
  const noted = steps.map((step, index) =>
    index === steps.length - 1 ? { ...step, operations: [...step.operations, ...notes] } : step,
  );
  return { steps: noted, lastOf, entries, deferred, expected: whole.steps, errors, hasFailed };
}

/**
 * Returns whether an entry waits for a later pass. Services of other roles always wait, so that they restart after all
 * their inputs have changed.
 */
export function isDeferred(
  { resource, role }: DriftEntry,
  deferred: readonly DeclaredResource[],
  work: NodeWork,
): boolean {
  return deferred.includes(resource) || work.dependentRoles.some((other) => other === role);
}

/** Each pass replaces the rollback of the one before with one that covers both, so the change is undone as a whole. */
export function planPassRollbacks(
  pass: ApplyPass,
  facts: NodeFacts,
  earlier: EarlierPasses | null,
  plan: RollbackPlanner,
): readonly UnitRollback[] {
  const done = earlier?.steps ?? [];
  const original = earlier?.facts ?? facts;
  const planned = plan([...done, ...pass.steps], original);
  const expected = pass.deferred.length === 0 ? planned : plan([...done, ...pass.expected], original);
  const forEarlier = done.length === 0 ? [] : plan(done, original);

  // A package may overwrite a file that a later pass writes, so the original is saved before the package runs.
  const later = pass.deferred
    .flatMap((resource) => declaredPath(resource) ?? [])
    .filter((path) => original.paths.get(path)?.found?.type !== "directory");
  return planned.flatMap((rollback, index): UnitRollback[] => {
    const whole = expected[index] ?? null;
    if (rollback === null || whole === null) return [];

    const previous = earlier?.rollbacks.find(({ unit }) => unit === rollback.unit);
    // The earlier passes saved nothing if they expected an irreversible step, even if an error has stopped that since.
    const hasLostOriginals = previous === undefined && (forEarlier[index] ?? null) !== null;
    if (hasLostOriginals && rollback.guard?.until !== "confirm") return [];

    const { notes: _notes, ...partial } = rollback;
    return [
      {
        ...partial,
        ...(whole.notes === undefined ? {} : { notes: whole.notes }),
        onFailure: whole.onFailure,
        operations: rollback.operations.map(({ steps, ...entry }) => ({
          ...entry,
          steps: steps.map((step) => (step < done.length ? EARLIER_PASS : step - done.length)),
        })),
        keep: [...new Set([...(previous?.keep ?? []), ...rollback.keep, ...later])],
        ...(previous === undefined ? {} : { alreadyKept: previous.keep }),
      },
    ];
  });
}

/**
 * The first pass saves manual edits for the whole change. What differs in a later pass is the work of a package, a
 * command or a checkout of an earlier one.
 */
export function overwritesOfPass({ steps, expected }: ApplyPass, earlier: EarlierPasses | null): readonly Overwrite[] {
  if (earlier === null) return overwritesOf(expected);
  return overwritesOf(steps).map((overwrite) =>
    overwrite.saves === "preserved" ? overwrite : { ...overwrite, saves: "never" },
  );
}

/** The record from which each unit of a visit starts. */
export type BegunRecords = ReadonlyMap<string, RecordCopy | undefined>;

export function planPassRecords(
  { steps, deferred, errors }: ApplyPass,
  { work, facts }: ObservedNode,
  earlier: EarlierPasses | null,
  records: BegunRecords,
): readonly RecordChange[] {
  const all = [...(earlier?.steps ?? []), ...steps];
  const hasSteps = ({ name }: Assignment): boolean =>
    all.some(({ role }) => role === name || role === RELEASED_ROLE_PREFIX + name);
  const isBlocked = ({ name }: Assignment): boolean => errors.some(({ role }) => role.name === name);

  return work.everyRole
    .filter((role) => records.has(role.unit) && hasSteps(role))
    .map((role) => {
      const pass = {
        steps,
        facts: earlier?.facts ?? facts,
        isFirst: earlier === null,
        isLast: deferred.length === 0 && !isBlocked(role),
      };
      return planRecordChange(records.get(role.unit), role, pass);
    })
    .filter((change) => change !== null);
}
