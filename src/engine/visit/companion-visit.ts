import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { healthCheckIds, healthCheckPasses } from "../node/health-expectation.ts";
import type { HealthExpectation } from "../node/node-work.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import type { ConvergeResult } from "./converge-node.ts";
import { outcomeWithoutSteps } from "./determine-node-outcome.ts";

/** What a visit asks of the role that is applied as its companion. */
export interface CompanionRequest {
  /** The units whose health checks fail. */
  readonly unhealthy: readonly string[];
  /** The units whose resources the change has broken. */
  readonly broken?: readonly string[];
  /** The ids of the checks that must pass once the companion is applied. */
  readonly required: ReadonlySet<string>;
  /** Whether the first change cannot be rolled back, in which case the companion's must stay too. */
  readonly staysOnFailure: boolean;
}

export interface CompanionResult {
  readonly unit: string;
  /** `kept` means that the companion failed and its change is still on the node. */
  readonly result: "applied" | "undone" | "kept" | "unknown";
  readonly message: string;
}

/** Applies a companion to the node of a visit, or returns null if no role can help. */
export type ApplyCompanion = (request: CompanionRequest) => Promise<CompanionResult | null>;

/** Adds the checks of an earlier role of the same change to those that a companion's visit must leave passing. */
export function withRequiredChecks(observed: ObservedNode, required?: ReadonlySet<string>): ObservedNode {
  const { work } = observed;
  if (required === undefined || work.health === undefined) return observed;
  const tolerated = new Set([...work.health.tolerated].filter((id) => !required.has(id)));
  return { ...observed, work: { ...work, health: { ...work.health, tolerated, required } } };
}

/** Returns the request for a companion if failing health checks are all that is wrong with a change, or else null. */
export function companionRequest(ended: ConvergeResult, run: RunContext): CompanionRequest | null {
  const { outcome, after, rollbacks, done } = ended;
  if (outcome.outcome !== "not-converged" || after === null || ended.undo !== null) return null;
  if (done?.results.some(({ state }) => state !== "done")) return null;
  const { work, facts } = after;
  const own = healthCheckIds(work.roles);
  const { passed, tolerated, required: inherited } = work.health ?? NO_CHECKS;
  const required = new Set([...own.filter((id) => !tolerated.has(id)), ...passed, ...(inherited ?? [])]);
  const isFailing = (id: string): boolean => required.has(id) && !healthCheckPasses(id, facts);
  const unhealthy = work.everyRole.filter((role) => healthCheckIds([role]).some(isFailing)).map(({ unit }) => unit);
  const withoutChecks = { ...after, work: { ...work, health: { ...NO_CHECKS, tolerated: new Set(own) } } };
  if (unhealthy.length === 0 || outcomeWithoutSteps(withoutChecks, run).outcome !== "converged") return null;
  return { unhealthy, required, staysOnFailure: rollbacks[0]?.onFailure !== true };
}

const NO_CHECKS: HealthExpectation = { passed: new Set(), tolerated: new Set() };

/** Judges a change again after its companion. `after` is the node as the companion's visit left it. */
export function withCompanionResult(
  ended: ConvergeResult,
  { unit, result, message }: CompanionResult,
  after: ObservedNode | null,
  run: RunContext,
): ConvergeResult {
  const { node } = ended.outcome;
  if (after === null || result === "unknown")
    return { ...ended, after: null, outcome: { node, outcome: "unknown", message: `${unit}: ${message}` } };
  const judged = result === "applied" ? outcomeWithoutSteps(after, run) : ended.outcome;
  const note = result === "applied" ? `applied together with ${unit}` : `applying ${unit} as well did not help`;
  const outcome: NodeOutcome = { ...judged, message: [judged.message, note].filter(Boolean).join("; ") };
  if (result === "undone") return { ...ended, after, outcome };
  // The companion's change is on the node, so rolling this one back alone would separate them again.
  const withheld = ended.withheld ?? `the change of ${unit} stays on the node`;
  return {
    ...ended,
    after,
    outcome,
    withheld,
    rollbacks: ended.rollbacks.map((one) => ({ ...one, onFailure: false })),
  };
}
