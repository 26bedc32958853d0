import type { Node } from "../../desired/desired-state.ts";
import { HAS_OPENED } from "../../model/node/failure-messages.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Step, UnitRollback } from "../../model/node/node-operation.ts";
import type { ReleaseRecord } from "../../model/node/release-record.ts";
import { hasRunCommand, OPENED_NOTE, rollbackNote } from "../../model/node/rollback-notes.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { Action } from "../../resources/contract.ts";
import type { RollbackStep } from "../../shell/operations/contract.ts";
import { ROLLBACK_PHASES, RUNS_COMMAND } from "../../shell/operations/contract.ts";
import { rollbackOfOperation } from "../../shell/operations/index.ts";
import type { Unit } from "../../units/contract.ts";
import { type AttemptNotes, changeNote, storedAttempts } from "./stored-attempts.ts";
import { WithdrawnAccess } from "./withdrawn-access.ts";

interface RollbackPlan extends Pick<UnitRollback, "operations" | "keep"> {
  /**
   * The resources that cannot be rolled back, with reasons. If there are any, nothing is rolled back unless the change
   * is guarded.
   */
  readonly lasting: readonly { readonly resource: string; readonly why: string }[];
  /** The ids of the commands without `undo`, which prevent the rollback only if they run. */
  readonly commands: readonly string[];
  /** Whether a service stays down until the change has succeeded or gone back. */
  readonly isUrgent: boolean;
}

/** Computes the operations that restore the node's current state after these steps. */
function undoOf(steps: readonly Step[], facts: NodeFacts, { login }: UndoPolicy): RollbackPlan {
  const found: (RollbackStep & { readonly step: number })[] = [];
  const lasting = new Map<string, string>();
  const commands = new Set<string>();
  for (const [step, { resource, operations, undo }] of [...steps.entries()].reverse()) {
    for (const operation of undo ?? []) found.push({ phase: "own", operation, step });
    if (undo !== undefined) continue;
    for (const operation of operations.toReversed()) {
      const back = rollbackOfOperation(operation, facts);
      if (back === RUNS_COMMAND) commands.add(resource);
      else if (typeof back === "string") lasting.set(resource, back);
      else found.push(...back.map((rollbackStep) => ({ ...rollbackStep, step })));
    }
  }

  const withdrawn = login && new WithdrawnAccess(steps, facts, login);
  const allowed = found.flatMap((step) => {
    const operation = withdrawn === undefined ? step.operation : withdrawn.limit(step.operation);
    return operation === null ? [] : { ...step, operation };
  });

  const ordered = ROLLBACK_PHASES.flatMap((phase) => {
    const latestFirst = allowed.filter((step) => step.phase === phase);
    // A service may need those declared above it, so services come back in declared order.
    return phase === "service" ? latestFirst.toReversed() : latestFirst;
  });
  const once = Map.groupBy(ordered, ({ operation }) => JSON.stringify(operation));

  return {
    operations: [...once.values()].flatMap((same) =>
      same.slice(0, 1).map(({ operation }) => ({ operation, steps: same.map(({ step }) => step) })),
    ),
    keep: [...new Set(ordered.flatMap(({ operation }) => (operation.do === "restore-file" ? [operation.path] : [])))],
    lasting: [...lasting].map(([resource, why]) => ({ resource, why })),
    commands: [...commands],
    isUrgent: ordered.some(({ phase }) => phase === "check"),
  };
}

/** Returns why these actions cannot be rolled back, as a phrase such as "runs a command", or null if they can. */
export function whyIrreversible(actions: readonly Action[], facts: NodeFacts): string | null {
  const operations = actions.flatMap((action) => (action.undo === null ? action.operations : []));
  return (
    operations.map((operation) => rollbackOfOperation(operation, facts)).find((back) => typeof back === "string") ??
    null
  );
}

const HEALTH_NOTES = ["passed", "tolerated", "running"] as const;

/** The settings that decide how a unit's visit is rolled back. */
export interface UndoPolicy {
  readonly unit: Pick<Unit, "id" | "onFailure" | "confirmWaitMs" | "kind">;
  /** The digest that is being applied to this node. */
  readonly digest: string;
  /** The result of the unit's previous visit to the node. */
  readonly earlier: Marker | undefined;
  /** How rollcall logs in. Only a rollback that is going to run needs it. */
  readonly login?: Pick<Node, "user" | "become">;
  /** What the node had before this visit, if the unit is a role. */
  readonly record?: ReleaseRecord | undefined;
  /** Whether the visit delivers a new value of a secret, which is a change although the digest stays the same. */
  readonly rotatesSecret?: boolean;
  /** The health checks that passed before the change, those that may keep failing, and the services that were up. */
  readonly health?: Readonly<Partial<Record<(typeof HEALTH_NOTES)[number], ReadonlySet<string>>>> | undefined;
}

/**
 * The milliseconds after which a node rolls back an upgrade or a closed release whose run died. It is short because the service may be
 * down.
 */
const DEAD_RUN_MS = 5000;

/** Returns why these steps are not rolled back whichever commands run, or null if they are. */
export function whyWithheld(steps: readonly Step[], facts: NodeFacts, policy: UndoPolicy): string | null {
  return obstacleOf(undoOf(steps, facts, policy), facts, policy);
}

/** Returns whether these steps are rolled back after a failure, even if all of their commands run. */
export function isSurelyReversible(steps: readonly Step[], facts: NodeFacts, policy: UndoPolicy): boolean {
  if (steps.length === 0) return true;
  const plan = undoOf(steps, facts, policy);
  return policy.unit.onFailure === "rollback" && plan.commands.length === 0 && obstacleOf(plan, facts, policy) === null;
}

/** A rollback must not restore repaired drift. */
function obstacleOf({ lasting: [lasting] }: RollbackPlan, facts: NodeFacts, policy: UndoPolicy): string | null {
  const { unit, earlier, digest, rotatesSecret } = policy;
  const change = changeNote(digest, earlier);
  const stored = earlier?.result === "converged" ? [] : storedAttempts(facts, unit.id);
  if (stored.some((notes) => notes.includes(change) && notes.includes(OPENED_NOTE))) return HAS_OPENED;
  if (earlier?.result === "converged" && earlier.digest === digest && rotatesSecret !== true)
    return "it repairs what was changed on the node";
  return lasting === undefined ? null : `\`${lasting.resource}\` ${lasting.why}`;
}

/** Plans the rollback of a visit, or returns null if it cannot be rolled back. */
export function planRollback(steps: readonly Step[], facts: NodeFacts, policy: UndoPolicy): UnitRollback | null {
  const { unit, digest, earlier, health } = policy;
  const plan = undoOf(steps, facts, policy);
  const { operations, keep, commands } = plan;
  const isWhole = obstacleOf(plan, facts, policy) === null;
  const isGuarded = steps.some(({ confirm }) => confirm === true);
  const change = changeNote(digest, earlier);
  const isUnfinished = earlier?.result === "begun" || earlier?.result === "differs";
  const stored = isUnfinished ? storedAttempts(facts, unit.id) : [];
  const continues = stored.some((notes) => notes.includes(change));
  const isNeeded = operations.length > 0 || (isWhole && (commands.length > 0 || continues));
  if (!isNeeded || !(isWhole || isGuarded)) return null;
  const notes = [
    change,
    ...HEALTH_NOTES.flatMap((kind) => [...(health?.[kind] ?? [])].map((id) => rollbackNote(kind, id))),
  ];
  const needsNoDecision = isWhole && unit.onFailure === "rollback" && commands.length === 0;
  const dead =
    unit.kind === "upgrade" || (plan.isUrgent && needsNoDecision)
      ? ({ until: "finish", waitMs: DEAD_RUN_MS } as const)
      : null;

  // A rollback also runs those that other changes have stored, but it must end at a change that has stayed.
  const hasKeptChange = hasReleaseWithoutRollback(stored, policy);
  const wouldCrossKeptChange = stored.some(
    (notes) => !notes.includes(change) && (hasKeptChange || hasRunCommand(notes) || notes.includes(OPENED_NOTE)),
  );
  const services = restartedServices(plan);
  return {
    unit: unit.id,
    operations,
    keep,
    ...(isWhole ? { notes, commands } : {}),
    afresh: !isUnfinished || wouldCrossKeptChange,
    // If a command may have run, the controller decides after it has read the notes.
    onFailure: needsNoDecision && !continues,
    guard: isGuarded && (operations.length > 0 || continues) ? { until: "confirm", waitMs: unit.confirmWaitMs } : dead,
    ...(services.length > 0 && { standIn: { services, waitMs: unit.confirmWaitMs } }),
  };
}

/** Returns the system services that ran before the change, and that its rollback restarts or reloads. */
function restartedServices({ operations }: RollbackPlan): readonly string[] {
  const units = operations.flatMap(({ operation }) =>
    operation.do === "restart-unit" || operation.do === "reload-unit" ? [operation.unit] : [],
  );
  return [...new Set(units.filter(({ user }) => user === null).map(({ name }) => name))];
}

/** Returns whether the node's present release came after all stored rollbacks, and has none of its own. */
function hasReleaseWithoutRollback(stored: readonly AttemptNotes[], { record, earlier }: UndoPolicy): boolean {
  const digest = record?.present?.digest;
  return digest !== undefined && !stored.at(-1)?.includes(changeNote(digest, earlier));
}
