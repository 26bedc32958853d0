import { stageNameOf } from "../../desired/stage-of.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { isReturning } from "../../plan/deployed/deployed-version.ts";
import { attemptedWaves } from "../../plan/fleet/attempts.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { Availability, type DrainedNode } from "../../plan/waves/availability.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import type { RepairQueue } from "../deployed/repair-queue.ts";
import type { RunContext } from "../node/run-context.ts";
import { MembershipWitnesses } from "../witnesses/membership-witnesses.ts";
import {
  isBehindItsStage,
  recordDownDrain,
  settleDownDrain,
  takeOutDownNode,
  undoUnjudgedDownDrains,
} from "./down-drains.ts";
import { type PutBack, putBackNode, putBackVisit, versionsOfDrainedNodes } from "./put-back.ts";
import type { ReconcileRequest } from "./reconcile-request.ts";
import type { DrainContext, DrainOwner, FinishedVisit } from "./rollout-run.ts";
import type { RunPlans } from "./run-plans.ts";
import type { StopCheck } from "./stop-check.ts";

interface DrainingRun {
  readonly request: () => ReconcileRequest;
  readonly run: RunContext;
  readonly plans: RunPlans;
  readonly repairs: RepairQueue;
  readonly stopCheck: StopCheck;
  readonly checkNode: (node: string) => Promise<unknown>;
  readonly onNode: (visit: FinishedVisit) => void;
}

/** Decides for a whole run which drained nodes stay out of service, and puts the others back. */
export class RunDrains implements DrainOwner {
  readonly versionsAtStart: DrainOwner["versionsAtStart"];
  readonly #run: DrainingRun;
  /** The nodes that stay out of service for a later visit of this run. */
  readonly #leftDrained = new Set<string>();

  /** The nodes whose `in` has run since this run changed their load balancer. */
  readonly #triedAfterChange = new Set<string>();

  constructor(run: DrainingRun) {
    this.#run = run;
    this.versionsAtStart = versionsOfDrainedNodes(this.#availability());
  }

  /** Returns the context for the next wave. */
  context(): DrainContext {
    const { state, recorder, visits, commits } = this.#run.request();
    let plans: readonly UnitPlan[] | undefined;
    const allPlans = (): readonly UnitPlan[] => (plans ??= this.#run.plans.ofAllUnits().units);
    return { state, recorder, visits, commits, allPlans, run: this.#run.run, owner: this };
  }

  keepsOut(node: string, unit: string): boolean {
    const stays = this.#run.repairs.hasInstall(this.#run.plans.current().units, node, unit);
    if (stays) this.#leftDrained.add(node);
    else this.#leftDrained.delete(node);
    return stays;
  }

  awaitsCatchUp(name: string): boolean {
    const context = this.context();
    const stageOf = (other: string): string | null => {
      const node = nodeIn(context.state, other);
      return node === undefined ? null : stageNameOf(node, context.state);
    };

    const isBehind = isBehindItsStage(name, context.allPlans(), context, (other) => stageOf(other) === stageOf(name));
    if (isBehind) this.#leftDrained.add(name);
    return isBehind;
  }

  /** Takes the nodes that are marked down out of their load balancers, so that none returns with outdated settings. */
  async takeOutDownNodes(): Promise<void> {
    const { stopCheck, checkNode, plans, onNode } = this.#run;
    const { recorder } = this.#run.request();
    if (!plans.isOperatorsRecovery) await undoUnjudgedDownDrains(this.#availability(), this.context());

    const hosts = new Set(
      this.#availability()
        .listUndrainedDownNodes()
        .flatMap((down) => down.hosts),
    );
    for (const host of hosts) await checkNode(host);

    const due = this.#availability()
      .listUndrainedDownNodes()
      .filter((down) => recorder.mayAnswer(down.hosts));
    if (due.length === 0 || !(await stopCheck.mayContinue())) return;

    for (const down of due) recordDownDrain(down, this.context());
    if (!stopCheck.recorded(await recorder.flush("chore(reconcile): nodes that are marked down leave service"))) return;

    const witnesses = plans.isOperatorsRecovery ? null : new MembershipWitnesses(() => this.context(), onNode);
    for (const down of due) {
      onNode(await (witnesses?.takeOut(down) ?? takeOutDownNode(down, this.context())));
      settleDownDrain(down, this.context());
    }
  }

  /** Puts back the healthy nodes that are out of service, except those that the run changes again. */
  async putBackFinished(): Promise<void> {
    await this.#putBack((node, drains) => {
      const isComing = this.#isComing(node, drains);
      if (isComing) this.#leftDrained.add(node);
      return !isComing;
    });
  }

  /**
   * Puts back the nodes that stayed out for a visit which never came, and those whose load balancer has been changed, which
   * may be what `in` needed. Returns whether one came back.
   */
  putBackRemaining(): Promise<boolean> {
    return this.#putBack(
      (node, drains) =>
        this.#leftDrained.has(node) || (!this.#triedAfterChange.has(node) && this.#hasChangedHost(drains)),
    );
  }

  async #putBack(isDue: (node: string, drains: readonly DrainedNode[]) => boolean): Promise<boolean> {
    const { stopCheck, checkNode, plans, onNode } = this.#run;
    const witnesses = plans.isOperatorsRecovery ? null : new MembershipWitnesses(() => this.context(), onNode);
    const attempts: PutBack[] = [];
    for (const [node, drains] of Map.groupBy(this.#availability().drainedNodes, (node) => node.node)) {
      if (!isDue(node, drains) || !(await stopCheck.mayContinue())) continue;
      this.#leftDrained.delete(node);
      if (this.#hasChangedHost(drains)) this.#triedAfterChange.add(node);
      await checkNode(node);

      const results = await (witnesses?.putBack(node) ?? putBackNode(node, this.context()));
      // A failure is not final while the run is still going to change the load balancer.
      const isPremature = ({ failure, isLast, drained }: PutBack): boolean =>
        failure !== null && !isLast && this.#isVisiting(drained.hosts);
      if (results.some(isPremature)) this.#leftDrained.add(node);
      attempts.push(...results.filter((result) => !isPremature(result)));
    }

    const blame = (units: readonly string[]): string | undefined =>
      plans.current().units.find(({ unit }) => units.includes(unit.id))?.unit.id;
    for (const attempt of attempts) onNode(putBackVisit(attempt, blame));
    return attempts.some(({ failure }) => failure === null);
  }

  #hasChangedHost(drains: readonly DrainedNode[]): boolean {
    const { states } = this.#run.request().recorder.observedState;
    const markers = drains.flatMap(({ hosts }) => hosts).flatMap((host) => states.get(host)?.markers ?? []);
    return markers.some(({ run_id, result }) => run_id === this.#run.run.runId && result === "converged");
  }

  #isVisiting(hosts: readonly string[]): boolean {
    return this.#run.plans.current().units.some((plan) => listVisitedNodes(plan).some((name) => hosts.includes(name)));
  }

  #isComing(node: string, drains: readonly DrainedNode[]): boolean {
    const units = drains.flatMap(({ servedRole, markers }) => [
      unitOfOwner(servedRole),
      ...markers.map(({ unit }) => unit),
    ]);

    // A change of the load balancer may be what `in` needs.
    if (this.#isVisiting(drains.flatMap((node) => (node.hasFailed ? node.hosts : [])))) return true;
    return this.#run.plans
      .current()
      .units.some((plan) => units.includes(plan.unit.id) && listVisitedNodes(plan).includes(node));
  }

  #availability(): Availability {
    const { state, recorder } = this.#run.request();
    return new Availability(state, recorder.observedState, this.#run.run.clock.now());
  }
}

function listVisitedNodes(plan: UnitPlan): readonly string[] {
  return [...attemptedWaves(plan).flat(), ...plan.repairs.filter(isReturning).map(({ node }) => node)];
}
