import type { HealthWait } from "../../model/node/node-operation.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import { declaredServices } from "../../resources/declared-services.ts";
import type { Unit } from "../../units/contract.ts";
import { healthCheckIds, healthCheckPasses } from "../node/health-expectation.ts";
import type { HealthExpectation } from "../node/node-work.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import type { ConvergeResult } from "./converge-node.ts";
import { outcomeWithoutSteps, stepWarnings } from "./determine-node-outcome.ts";

/** What a visit asks of the role that is applied as its companion. */
export interface CompanionRequest {
  /** The units whose health checks fail. */
  readonly unhealthy: readonly string[];
  /** The units to choose from, if the visit knows which ones it needs. */
  readonly named?: readonly string[];
  /** The due roles whose change can be rolled back. Their order alone is no reason to apply any other. */
  readonly reversible?: readonly string[];
  /** The ids of the checks that must pass once the companion is applied. */
  readonly required: ReadonlySet<string>;
  /** Whether the first change cannot be rolled back, in which case the companion's must stay too. */
  readonly staysOnFailure: boolean;
  /** The health wait that the first change has left out, and that the companion's has to cover. */
  readonly wait?: HealthWait;
  /** The units whose visits wait for the result. */
  readonly followed?: readonly string[];
  /** Judges the changes of those units. They are no neighbors for the companion, whose rollback cannot bring them back. */
  readonly judgeFirst?: (after: ObservedNode) => NodeOutcome;
}

/** The visit that a due role would make to a node. */
export interface CompanionVisit {
  readonly unit: Unit;
  readonly target: RolloutTarget;
  readonly earlier: Marker | undefined;
}

export interface CompanionResult {
  readonly unit: string;
  /** `kept` means that the companion failed and its change is still on the node. */
  readonly result: "applied" | "undone" | "kept" | "unknown";
  readonly message: string;
}

/** Applies a companion to the node of a visit, or returns null if no role can help. */
export type ApplyCompanion = (request: CompanionRequest) => Promise<CompanionResult | null>;

/** Adds what an earlier role of the same change needs to what a companion's visit must achieve. */
export function asCompanion(observed: ObservedNode, request: CompanionRequest | undefined): ObservedNode {
  const { work } = observed;
  if (request === undefined || work.health === undefined) return observed;

  const { required, wait, followed = [] } = request;
  const services = work.everyRole.filter(({ unit }) => followed.includes(unit)).flatMap(declaredServices);
  const others = (ids: Iterable<string> = []): ReadonlySet<string> =>
    new Set([...ids].filter((id) => !required.has(id) && !services.some(({ key }) => key === id)));
  const { passed, tolerated, running } = work.health;
  // What the first role requires is judged after its own rollback, and not after the companion's.
  const health = { passed: others(passed), tolerated: others(tolerated), running: others(running), required };
  return { ...observed, work: { ...work, health, followed, ...(wait && { inheritedWait: wait }) } };
}

/** Fails a good companion, so that it is rolled back, if an earlier role of the change does not work with it. */
export function withFirstRoleJudged(ended: ConvergeResult, request: CompanionRequest | undefined): ConvergeResult {
  const { after, outcome } = ended;
  if (request?.judgeFirst === undefined || after === null || outcome.outcome !== "converged") return ended;
  const first = request.judgeFirst(after);
  return first.outcome === "converged" ? ended : { ...ended, outcome: first };
}

/** Returns the ids of the checks that must pass after a change. */
export function requiredChecksOf({ work }: ObservedNode): ReadonlySet<string> {
  const { passed, tolerated, required = [] } = work.health ?? NO_CHECKS;
  return new Set([...healthCheckIds(work.roles).filter((id) => !tolerated.has(id)), ...passed, ...required]);
}

/** Returns the request for a companion if failing health checks are all that is wrong with a change, or else null. */
export function companionRequest(ended: ConvergeResult, run: RunContext): CompanionRequest | null {
  const { outcome, after, rollbacks, done } = ended;
  if (outcome.outcome !== "not-converged" || after === null || ended.undo !== null) return null;
  if (done?.results.some(({ state }) => state !== "done")) return null;

  const { work, facts } = after;
  const own = healthCheckIds(work.roles);
  const required = requiredChecksOf(after);
  const isFailing = (id: string): boolean => required.has(id) && !healthCheckPasses(id, facts);
  const unhealthy = work.everyRole.filter((role) => healthCheckIds([role]).some(isFailing)).map(({ unit }) => unit);
  const withoutChecks = { ...after, work: { ...work, health: { ...NO_CHECKS, tolerated: new Set(own) } } };
  if (unhealthy.length === 0 || outcomeWithoutSteps(withoutChecks, run).outcome !== "converged") return null;
  return { unhealthy, required, staysOnFailure: rollbacks[0]?.onFailure !== true };
}

export function didNotHelp(unit: string): string {
  return `applying ${unit} as well did not help`;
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
  const note = result === "applied" ? `applied together with ${unit}` : didNotHelp(unit);
  // A change that has left out its wait has no failure of its own to report.
  const cause = judged.message === "" && result !== "applied" ? message : judged.message;
  const warnings = result === "applied" && ended.done !== undefined ? stepWarnings(ended.done) : [];
  const outcome: NodeOutcome = { ...judged, message: [cause, ...warnings, note].filter(Boolean).join("; ") };
  if (result === "undone") return { ...ended, after, outcome, companion: { unit, isUndone: true } };

  // The companion's change is on the node, so rolling this one back alone would separate them again.
  const withheld = ended.withheld ?? `the change of ${unit} stays on the node`;
  return {
    ...ended,
    after,
    outcome,
    companion: { unit, isUndone: false },
    withheld,
    rollbacks: ended.rollbacks.map((rollback) => ({ ...rollback, onFailure: false })),
  };
}
