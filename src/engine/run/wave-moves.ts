import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { RecordCopy } from "../../model/node/release-record.ts";
import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import { parseUnit } from "../../model/unit.ts";
import { describeUnmergedCode } from "../../plan/data/unrecorded-code.ts";
import { moveTo } from "../../plan/record/fleet-moves.ts";
import { describeObjections, judgeMove, type Move } from "../../plan/record/judge-move.ts";
import { beginRecord } from "../../plan/record/next-record.ts";
import { IRREVERSIBLE_GATE, isGateOverridden } from "../../plan/record/overridden-gate.ts";
import { releaseOn } from "../../plan/record/release-on.ts";
import { codeOfRole } from "../../plan/record/role-code.ts";
import type { RecordedFleet } from "../../plan/record/writers.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Assignment, Unit } from "../../units/contract.ts";
import { dataOf } from "../../units/node-data.ts";
import { isReturningRole } from "../../units/unit-predicates.ts";
import { isTakeover } from "../node/observe-node.ts";
import type { WaveContext } from "./rollout-run.ts";

/** Judges the visits of a role's wave by what each node has just said, and starts their records. */
export class WaveMoves {
  readonly #unit: Unit;
  readonly #context: WaveContext;

  constructor(unit: Unit, context: WaveContext) {
    this.#unit = unit;
    this.#context = context;
  }

  /** Returns the outcome of a visit that must not begin, or null. */
  findRefusal(target: RolloutTarget): NodeOutcome | null {
    const { node } = target;
    const { commit, state, recorder } = this.#context;
    const role = this.#roleFor(target);
    // `rollback` has asked the judge already, and an unmerged change is a person's own decision.
    if (role === undefined || commit === null || isReturningRole(this.#unit)) return null;

    const purpose = this.#purposeOf(role, target);
    // `restore` asks the judge before the node has its request.
    if (purpose === "restore" && dataOf([role]).length > 0) return null;

    const judgment = judgeMove(moveTo(role, node, purpose, state), this.#fleet, this.#factsOf(node));
    if (judgment.verdict === "allowed" || judgment.verdict === "warned") return null;
    if (purpose === "rollout" && isGateOverridden(IRREVERSIBLE_GATE, node, this.#unit, recorder.observedState))
      return null;

    const wayOut = purpose === "rollout" ? "" : "; merge a corrected release";
    const message = `nothing was changed, because this release may be older than the data: ${describeObjections(judgment)}${wayOut}`;
    return { node, outcome: "not-converged", message, cause: { kind: "below-data" } };
  }

  /** Lists the warnings about code that the judge does not count. Call it before the visit changes the node. */
  listWarnings(target: RolloutTarget): readonly string[] {
    const { node } = target;
    const role = this.#roleFor(target);
    const known = this.#context.visits.checks.observation(node);
    if (role === undefined || this.#context.commit === null || known?.kind !== "observed") return [];

    const changed = known.observed.entries
      .filter((entry) => entry.role.name === role.name && entry.finding.verb !== "noop")
      .map(({ resource }) => resource.spec.id);
    const record = releaseOn(node, role.unit, this.#fleet.observedState, this.#factsOf(node));
    return describeUnmergedCode(role, record, changed);
  }

  /** Call it before the node's marker is replaced. Only roles have a record. */
  beginRecord(target: RolloutTarget): RecordCopy | undefined {
    const { node, digest } = target;
    const { id: unit, digest: unit_digest } = this.#unit;
    const role = this.#roleFor(target);
    const facts = this.#factsOf(node);
    if (role === undefined) return this.#isRole ? releaseOn(node, unit, this.#fleet.observedState, facts) : undefined;

    const present = { digest, unit_digest, commit: this.#context.commit };
    return beginRecord(
      { node, unit, present, code: codeOfRole(role), generation: this.#generationOfMain },
      this.#fleet,
      facts,
    );
  }

  get #isRole(): boolean {
    return parseUnit(this.#unit.id)?.kind === "role";
  }

  get #fleet(): RecordedFleet {
    return { state: this.#context.state, observedState: this.#context.recorder.observedState };
  }

  get #generationOfMain(): number {
    const { mainGeneration, fleet } = this.#context.state;
    return mainGeneration ?? fleet.generation;
  }

  #roleFor({ node, action }: RolloutTarget): Assignment | undefined {
    return this.#isRole && action === "converge" ? assignmentIn(this.#context.state, this.#unit.id, node) : undefined;
  }

  #purposeOf(role: Assignment, { node, digest }: RolloutTarget): Move["purpose"] {
    const { state, recorder } = this.#context;
    if (state.restoring === node) return "restore";
    if (role.isPinned !== true) return "rollout";

    const marker = recorder.markerOn(node, role.unit);
    const hadIt = marker?.proved?.digest === digest && marker.machine_id === this.#factsOf(node)?.identity.machineId;
    return hadIt ? "repair" : "install";
  }

  /** The commits in another fleet's records mean nothing here. */
  #factsOf(node: string): NodeFacts | undefined {
    const known = this.#context.visits.checks.observation(node);
    return known?.kind === "observed" && !isTakeover(known.observed) ? known.observed.facts : undefined;
  }
}
