import type { DesiredState } from "../../../desired/desired-state.ts";
import { loadDeployedFleet } from "../../../engine/deployed/deployed-fleet.ts";
import { withDeployedSecrets } from "../../../engine/deployed/deployed-secrets.ts";
import type { EarlierCommits } from "../../../engine/deployed/earlier-commits.ts";
import type { ObservedNode } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { missingSecrets } from "../../../engine/node/secret-values.ts";
import type { FleetHistory } from "../../../engine/releases/fleet-history.ts";
import { reconcile } from "../../../engine/run/reconcile.ts";
import type { Planner } from "../../../engine/run/reconcile-request.ts";
import type { ReconcileResult } from "../../../engine/run/reconcile-result.ts";
import type { RunRecorder } from "../../../engine/run/run-recorder.ts";
import { CheckCache } from "../../../engine/visit/check-cache.ts";
import type { NodeCheckResult } from "../../../engine/visit/node-check.ts";
import { Visits } from "../../../engine/visit/visits.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import type { Advice } from "../../../model/next-step.ts";
import { OUTCOMES } from "../../../model/node/node-outcome.ts";
import { withoutWaiting } from "../../../plan/data/awaiting-cause.ts";
import { isReturning, type UnverifiedRelease } from "../../../plan/deployed/deployed-version.ts";
import { attemptedWaves } from "../../../plan/fleet/attempts.ts";
import { blockerNames } from "../../../plan/fleet/blocker.ts";
import type { PlanOptions, UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { planFleet } from "../../../plan/fleet/planner.ts";
import { rolloutStatus } from "../../../plan/fleet/unit-status.ts";
import { summarizeObservedNode } from "../../../plan/status/proof-status.ts";
import type { SecretValues } from "../../../resources/contract.ts";
import { TRANSFER_MS } from "../../../shell/backup/backup-operations.ts";
import { dataOf, type RoleData } from "../../../units/node-data.ts";
import { listLateProxies } from "./late-proxies.ts";
import { isReportedMissing } from "./plan/repeated-restore.ts";
import { refusal } from "./restore-order.ts";

export interface RestoreFleet {
  readonly state: DesiredState;
  readonly commit: string;
  readonly actor: string;
  readonly secrets: SecretValues;
  readonly recorder: RunRecorder;
  readonly commits: EarlierCommits;
  readonly interrupted: () => boolean;
}

export function historyOf(fleet: RestoreFleet): FleetHistory {
  return { ...fleet, observedState: fleet.recorder.observedState };
}

export interface HeldRole {
  readonly unit: string;
  readonly cause: string;
  readonly advice: Advice;
}

/** The visits of a restore. They give one node the releases that it last ran, and release nothing of main. */
export class RestoreRun {
  /** The releases that take the place of the last verified ones, by unit. */
  readonly unverified = new Map<string, UnverifiedRelease>();
  readonly #node: string;
  readonly #fleet: RestoreFleet;
  readonly #run: RunContext;
  readonly #outcomes: ReconcileResult["outcomes"][number][] = [];
  readonly #causes = new Set<string>();
  readonly #awaitedData = new Map<string, readonly string[]>();
  #lateProxies: readonly string[] = [];
  #isPrepared = false;
  /** The last reading, until a visit may have changed the node. */
  #lastRead: ObservedNode | null = null;
  /** The reading with which a successful restore has ended. It serves the next `observe`. */
  #afterVisit: ObservedNode | null = null;

  constructor(node: string, fleet: RestoreFleet, run: RunContext) {
    const { state } = fleet;
    const defaults = { ...state.fleet.defaults, visitTimeoutMs: TRANSFER_MS };
    this.#node = node;
    this.#fleet = { ...fleet, state: { ...state, restoring: node, fleet: { ...state.fleet, defaults } } };
    this.#run = run;
  }

  get failedVisits(): ReconcileResult["outcomes"] {
    return this.#outcomes.filter(({ outcome }) => !OUTCOMES[outcome].good);
  }

  /** The last visit of each unit. */
  get lastVisits(): ReconcileResult["outcomes"] {
    return [...new Map(this.#outcomes.map((outcome) => [outcome.unit, outcome])).values()];
  }

  /** The causes of a failure that no visit reports. */
  get causes(): readonly string[] {
    return [...this.#causes];
  }

  /** Whether the node has got the roles that the restored ones require. */
  get isPrepared(): boolean {
    return this.#isPrepared;
  }

  /** Reads the node, and compares it with the releases that it gets. */
  async observe(): Promise<ObservedNode> {
    const { state, secrets, recorder, commits } = this.#fleet;
    const first = new CheckCache(this.#checked(state, secrets));
    if (this.#afterVisit !== null) first.reuse(this.#afterVisit, this.#run);
    this.#afterVisit = null;

    const asMain = await this.#check(first);
    recorder.recordCheck(asMain.result);
    this.#lastRead = asMain.observed;
    this.#noteAwaitedData(asMain.observed);

    // A new node gets its stage's release only once it no longer waits for data.
    const observedState = withoutWaiting(recorder.observedState, this.#node);
    const plans = planFleet(state, observedState, this.#run.clock.now(), this.#options(new Set())).units;
    const deployed = await loadDeployedFleet(state, plans, new Set([this.#node]), commits);
    const values = await withDeployedSecrets(secrets, deployed.loaded, deployed.state, this.#run.secrets);
    const checks = new CheckCache(this.#checked(deployed.state, values));
    checks.reuse(asMain.observed, this.#run);
    return (await this.#check(checks)).observed;
  }

  /** Installs the roles that the machine lacks, except those of this data, and returns the node as it is then. */
  async installPrerequisites(selected: readonly RoleData[], observed: ObservedNode): Promise<ObservedNode> {
    this.#lateProxies = listLateProxies(observed);
    await this.visit([], [...selected.map(({ role }) => role.unit), ...this.#lateProxies]);
    this.#isPrepared = true;
    return this.#outcomes.length > 0 ? this.observe() : observed;
  }

  /** Starts the roles of this data, and then the late proxies. Returns the node afterwards, or null if it cannot be read. */
  async startRoles(planned: readonly { readonly data: RoleData }[]): Promise<ObservedNode | null> {
    const units = planned.map(({ data }) => data.role.unit);
    const early = units.filter((unit) => !this.#lateProxies.includes(unit));
    const late = units.filter((unit) => this.#lateProxies.includes(unit));

    await this.visit(early, this.#lateProxies);
    // The roles of the first visit are left out, so that one that has failed is not tried again.
    if (this.#lateProxies.length > 0) await this.visit(late, early);

    const unvisited = new Set(units.filter((unit) => !this.#outcomes.some((outcome) => outcome.unit === unit)));
    const held = unvisited.size > 0 ? this.listHeldRoles(unvisited, true) : [];
    for (const { cause } of held) this.#causes.add(cause);

    try {
      return await this.observe();
    } catch (error) {
      if (!(error instanceof ExpectedError)) throw error;
      this.#causes.add(`the result could not be read: ${error.message}`);
      return null;
    }
  }

  /** Installs the roles that the machine lacks, except the `later` ones, and visits those whose data has been requested. */
  async visit(requested: readonly string[], later: readonly string[]): Promise<void> {
    const units = new Set(requested);
    const { state, secrets } = this.#fleet;
    const planner: Planner = (...input) => {
      const plan = planFleet(...input);
      return { ...plan, units: plan.units.map((unitPlan) => this.#withoutOthers(unitPlan, units)) };
    };

    // A reading from before the request for data would lack that request.
    const visits = new Visits(this.#checked(state, secrets));
    if (units.size === 0 && this.#lastRead !== null) visits.checks.reuse(this.#lastRead, this.#run);
    this.#lastRead = null;

    const { outcomes, stopped } = await reconcile(
      {
        ...this.#fleet,
        planner,
        visits,
        options: this.#options(units, new Set(later)),
        checkFirst: [this.#node],
        missingSecrets: missingSecrets(state, secrets),
        budgetMs: null,
        marksReconciled: false,
        keepsLock: true,
      },
      this.#run,
    );

    this.#outcomes.push(...outcomes);
    if (stopped !== null)
      this.#causes.add(`the run ended early: ${stopped.reason === "unrecorded" ? stopped.message : stopped.reason}`);

    const last = visits.checks.observation(this.#node);
    const isRestored = units.size > 0 && outcomes.every(({ outcome }) => outcome === "converged");
    this.#afterVisit = isRestored && last?.kind === "observed" ? last.observed : null;
  }

  /**
   * Lists the roles that would not start here even with their data. One that the node has never run waits like any other
   * change. `isPrepared` says that the node has got the roles that they require.
   */
  listHeldRoles(units: ReadonlySet<string>, isPrepared: boolean): readonly HeldRole[] {
    const { state, recorder } = this.#fleet;
    const observedState = withoutWaiting(recorder.observedState, this.#node);
    const plans = planFleet(state, observedState, this.#run.clock.now(), this.#options(units, new Set())).units;

    return plans.flatMap((plan) => {
      const { unit, next, repairs } = plan;
      const visited = [...attemptedWaves(plan).flat(), ...repairs.map(({ node }) => node)];
      if (!units.has(unit.id) || visited.includes(this.#node)) return [];

      // The restore itself brings the roles that this one requires.
      const waitsWithinStage = next.kind === "waiting" && next.stage === undefined;
      const waitsForRestore =
        waitsWithinStage && (!isPrepared || blockerNames(next.on, "unit").some((id) => units.has(id)));
      if (waitsForRestore) return [];

      if (this.#runsUnmergedRelease(unit.id)) {
        const cause = `${this.#node} runs an unmerged release of ${unit.id}, which a restore cannot install`;
        const text = "merge that release if you want to keep it; then reconcile, and repeat the restore";
        return { unit: unit.id, cause, advice: [{ do: "follow", text }] };
      }

      const { standing, detail, advice } = rolloutStatus(plan);
      const cause = `${unit.id} cannot start on ${this.#node}: ${detail || `its status is ${standing}`}`;
      return { unit: unit.id, cause, advice: advice.length > 0 ? advice : [{ do: "show-board" }] };
    });
  }

  /** A node no longer waits once it has the request for its data, and must still get the same release. */
  #noteAwaitedData(asMain: ObservedNode): void {
    const waiting = dataOf(asMain.work.roles).filter((data) => isReportedMissing(data, asMain));
    for (const [unit, own] of Map.groupBy(waiting, ({ role }) => role.unit)) {
      const ids = own.map(({ resource }) => resource.spec.id);
      if (!this.#awaitedData.has(unit)) this.#awaitedData.set(unit, ids);
    }
  }

  #runsUnmergedRelease(unit: string): boolean {
    const { state, recorder } = this.#fleet;
    const node = state.nodes.find(({ name }) => name === this.#node);
    const seen = node && summarizeObservedNode(node, recorder.observedState);
    const marker = seen?.state?.markers.find((candidate) => candidate.unit === unit);
    return marker?.proved?.commit === null && marker.machine_id === seen?.machine;
  }

  #options(units: ReadonlySet<string>, later = units): PlanOptions {
    const nodes = new Set([this.#node]);
    return {
      heal: false,
      isExplicit: true,
      nodes,
      namedDown: nodes,
      restores: { node: this.#node, units, later, awaitedData: this.#awaitedData, unverified: this.unverified },
    };
  }

  #withoutOthers(plan: UnitPlan, units: ReadonlySet<string>): UnitPlan {
    return {
      ...plan,
      repairs: plan.repairs.filter((version) => !isReturning(version) || units.has(version.unit)),
      unread: plan.repairs.length > 0 || plan.next.kind === "start" ? plan.unread : [],
    };
  }

  #checked(state: DesiredState, secrets: SecretValues): ConstructorParameters<typeof CheckCache>[0] {
    return { state, secrets, observedState: this.#fleet.recorder.observedState, now: this.#run.clock.now() };
  }

  async #check(checks: CheckCache): Promise<{ result: NodeCheckResult; observed: ObservedNode }> {
    await checks.check([this.#node], this.#run);
    const result = checks.latest(this.#node, this.#run);
    if (result.outcome !== null) {
      const { outcome, message } = result.outcome;
      const isAboutHostKey = outcome === "host-key-changed" || outcome === "host-key-unknown";
      const first = isAboutHostKey ? "commit that edit to main, push it" : "correct that";
      throw refusal(outcome, `${this.#node}: ${message}`, `${first}, and repeat the command`);
    }

    const observation = checks.observation(this.#node);
    if (observation?.kind !== "observed") throw new Error("a successful check has no observation");
    return { result, observed: observation.observed };
  }
}
