import { inParallel } from "../../kit/in-parallel.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Step } from "../../model/node/node-operation.ts";
import { type CheckQuery, mergeQueries, NO_QUERIES } from "../../model/node/node-query.ts";
import { isDown } from "../../plan/isolation/faults.ts";
import { driftIgnoreMatcher } from "../../plan/status/ignored-drift.ts";
import type { Witness } from "../../plan/witnesses/witness.ts";
import { declaredService } from "../../resources/declared-services.ts";
import { healthQuery, isHealthCheck } from "../../resources/health-check.ts";
import { assignmentIn, nodeIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import { type DeployedFleet, loadDeployedFleet } from "../deployed/deployed-fleet.ts";
import { visitsForDeployedFleet } from "../deployed/deployed-visits.ts";
import { nodeTarget } from "../node/node-work.ts";
import { type ObservedNode, validateObservation, withoutChanges } from "../node/observe-node.ts";
import type { DrainContext } from "../run/rollout-run.ts";
import { applySteps } from "../visit/converge-node.ts";
import { outputFilter } from "../visit/determine-node-outcome.ts";
import { errorSummary } from "../visit/service-failures.ts";

export type WitnessContext = Omit<DrainContext, "owner">;

export interface Reading {
  readonly witness: Witness;
  /** An `unsteady` check has passed only some of its runs, as behind a load balancer with one broken backend. */
  readonly result: "passes" | "unsteady" | "fails" | "hangs" | "silent";
  /** The output of a check that has had its time to recover, or why its node is silent. It is safe to show. */
  readonly message: string;
}

interface KnownCheck {
  readonly query: CheckQuery;
  readonly timeoutMs: number;
}

const TIMED_OUT = 124;
/** How many readings in a row an unsteady check must pass. Among many readings, a single one passes by chance. */
const STEADY_READINGS = 3;
const PAUSE_SECONDS = 1;
const UNSTEADY = "it passes only some of its runs";

/** Runs the checks of witnesses, in the versions that their nodes have. */
export class WitnessReader {
  readonly #context: () => WitnessContext;
  /** The checks by role and id. An id follows from the text, so every node and version that has it means the same. */
  readonly #known = new Map<string, KnownCheck | null>();

  constructor(context: () => WitnessContext) {
    this.#context = context;
  }

  /** Runs each check several times, with one request for each node. */
  async read(witnesses: readonly Witness[], pauseSeconds = 0): Promise<readonly Reading[]> {
    const { state, run } = this.#context();

    return this.#onEachNode(witnesses, async (name, own) => {
      const node = nodeIn(state, name);
      if (node === undefined) return [];

      const queries = { ...NO_QUERIES, checks: this.#queriesOf(own), sampling: { pauseSeconds } };
      const read = await run.transport.observe(nodeTarget(state, node), queries);
      const answer = validateObservation({ node, fleet: state.fleet.identity }, read);
      if (answer.kind === "failure") return own.map((witness) => silence(witness, answer.message));
      return own.map((witness) => readingOf(witness, answer.facts));
    });
  }

  /**
   * Gives failing checks the `health_timeout` of their roles. Where `mayStart` allows it, a dead service is started once.
   * A check for which `wasSteady` holds must pass every run again.
   */
  async awaitRecovery(
    witnesses: readonly Witness[],
    mayStart: (witness: Witness) => boolean,
    wasSteady: (witness: Witness) => boolean,
  ): Promise<readonly Reading[]> {
    const beganMs = this.#context().run.clock.now().getTime();
    const waited = await this.#waitOnNodes(witnesses, mayStart);

    // A wait ends at the first pass, or before the service that the check needs was started on another node.
    const answering = waited.filter(({ result }) => result === "passes" || result === "fails");
    const again = await this.read(answering.map(({ witness }) => witness));
    const latest = waited.map((first): Reading => {
      const { witness } = first;
      const second = again.find((reading) => reading.witness === witness);
      if (second === undefined || second.result === first.result) return first;
      if (second.result === "passes" || second.result === "silent") return second;

      const hasPassed = first.result === "passes" || second.result === "unsteady";
      return hasPassed ? { witness, result: wasSteady(witness) ? "unsteady" : "passes", message: UNSTEADY } : first;
    });

    const unsteady = latest.filter(({ result }) => result === "unsteady").map(({ witness }) => witness);
    const steady = await this.#awaitSteadiness(unsteady, beganMs);
    return latest.map((reading) => (steady.has(reading.witness) ? { ...reading, result: "passes" } : reading));
  }

  /** Returns the checks that begin to pass every run before their time is up. */
  async #awaitSteadiness(witnesses: readonly Witness[], beganMs: number): Promise<ReadonlySet<Witness>> {
    const { clock } = this.#context().run;
    const steady = new Set<Witness>();
    const streaks = new Map(witnesses.map((witness) => [witness, 0]));

    for (let round = 1; streaks.size > 0; round++) {
      const readings = await this.read([...streaks.keys()], PAUSE_SECONDS);
      const elapsedMs = Math.max(clock.now().getTime() - beganMs, round * PAUSE_SECONDS * 1000);

      for (const [witness, before] of streaks) {
        const hasPassed = readings.some((reading) => reading.witness === witness && reading.result === "passes");
        const streak = hasPassed ? before + 1 : 0;
        streaks.set(witness, streak);
        if (streak === STEADY_READINGS) steady.add(witness);
        if (steady.has(witness) || (!hasPassed && elapsedMs >= this.timeoutMsOf(witness))) streaks.delete(witness);
      }
    }
    return steady;
  }

  async #waitOnNodes(
    witnesses: readonly Witness[],
    mayStart: (witness: Witness) => boolean,
  ): Promise<readonly Reading[]> {
    const context = this.#context();
    const { visits, run } = context;
    const names = new Set(witnesses.map(({ node }) => node));
    const { checks } = await visitsForDeployedFleet(await this.#loadDeployed(names), context);
    visits.checks.forget([...names]);

    return this.#onEachNode(witnesses, async (name, own) => {
      const [check] = await checks.check([name], run, new Set());
      let observed = checks.observed(name, new Set());
      if (observed === null || check?.outcome) return own.map((witness) => silence(witness, check?.outcome?.message));

      // A service may die during the first wait, and then gets another.
      const started = new Set<string>();
      for (let round = 0; ; round++) {
        const { facts } = observed;
        const failing = own.filter((witness) => readingOf(witness, facts).result !== "passes");
        const starts = this.#planStarts(failing.filter(mayStart), observed).filter(
          ({ resource }) => !started.has(resource),
        );
        if (failing.length === 0 || (round > 0 && starts.length === 0)) break;

        for (const { resource } of starts) started.add(resource);
        const waited = await applySteps(withoutChanges(observed), starts, run, this.#waitFor(own, observed));
        if (waited.kind === "failure") return own.map((witness) => silence(witness, waited.message));
        observed = waited.after;
      }

      const { facts } = observed;
      const redact = outputFilter(observed, (text) => run.secrets.redact(text));
      return own.map((witness) => {
        const result = facts.checks.get(witness.id);
        const message = result?.kind === "ran" ? errorSummary([result.output], redact) : "";
        return { ...readingOf(witness, facts), message };
      });
    });
  }

  timeoutMsOf(witness: Witness): number {
    return this.#known.get(checkKey(witness))?.timeoutMs ?? 0;
  }

  #waitFor(witnesses: readonly Witness[], { work }: ObservedNode): Parameters<typeof applySteps>[3] {
    const ids = witnesses.map(({ id }) => id);
    const timeoutMs = Math.max(...witnesses.map((witness) => this.timeoutMsOf(witness)));
    return {
      healthWait: { ms: 0, known: [], checks: { onSuccess: ids, onFailure: ids, timeoutMs, alwaysWaits: false } },
      queries: mergeQueries([work.queries, { ...NO_QUERIES, checks: this.#queriesOf(witnesses) }]),
    };
  }

  /** Only a version that was verified on the node may be started, and never a job. */
  #planStarts(witnesses: readonly Witness[], { work, facts }: ObservedNode): readonly Step[] {
    const { state, recorder, run } = this.#context();
    const { name: node } = work.node;
    const ignores = driftIgnoreMatcher(state.fleet.drift.ignore, run.clock.now());
    const isRunningVersion = ({ unit, digest }: Assignment): boolean =>
      witnesses.some((witness) => witness.unit === unit) && recorder.markerOn(node, unit)?.proved?.digest === digest;
    const resources = work.everyRole.flatMap((role) => role.resources);

    return work.everyRole.filter(isRunningVersion).flatMap((role) =>
      role.resources.flatMap((resource) => {
        const { type, id } = resource.spec;
        const service = declaredService(resource.spec);
        const status = service?.state(facts);
        if (!service?.runsCode || !status || status.isJob || !isDown({ resource }, facts)) return [];
        if (ignores(node, { resource: { type, id } })) return [];

        const { validation, operations } = service.restart(resources, status.failingParts ?? [], facts);
        return {
          role: role.name,
          resource: id,
          action: "start",
          needs: [],
          operations: [...validation, ...operations],
        };
      }),
    );
  }

  /** Leaves out the checks of versions that cannot be read from the history any more. */
  async #onEachNode(
    witnesses: readonly Witness[],
    read: (node: string, own: readonly Witness[]) => Promise<readonly Reading[]>,
  ): Promise<readonly Reading[]> {
    await this.#learnChecks(witnesses);
    const readable = witnesses.filter((witness) => this.#known.get(checkKey(witness)));
    const byNode = [...Map.groupBy(readable, ({ node }) => node)];
    return (await inParallel(byNode, this.#context().run.parallel, ([node, own]) => read(node, own))).flat();
  }

  async #learnChecks(witnesses: readonly Witness[]): Promise<void> {
    const { state } = this.#context();
    const isUnknown = (witness: Witness): boolean => !this.#known.has(checkKey(witness));
    for (const witness of witnesses)
      if (isUnknown(witness)) this.#learn(assignmentIn(state, witness.unit, witness.node));

    const earlier = witnesses.filter(isUnknown);
    if (earlier.length === 0) return;

    const { loaded } = await this.#loadDeployed(new Set(earlier.map(({ node }) => node)));
    for (const { assignment } of loaded) this.#learn(assignment);
    for (const witness of earlier.filter(isUnknown)) this.#known.set(checkKey(witness), null);
  }

  #learn(role: Assignment | undefined): void {
    if (role === undefined) return;
    for (const { spec } of role.resources) {
      if (!isHealthCheck(spec)) continue;
      const check = { query: healthQuery(spec), timeoutMs: role.healthTimeoutMs ?? 0 };
      this.#known.set(checkKey({ unit: role.unit, id: spec.id }), check);
    }
  }

  async #loadDeployed(names: ReadonlySet<string>): Promise<Pick<DeployedFleet, "state" | "loaded">> {
    const { state, commits, allPlans } = this.#context();
    if (commits === undefined) return { state: { pinned: new Map(), ...state }, loaded: [] };

    const plans = allPlans()
      .filter(({ unit }) => unit.kind === "role")
      .map(({ unit, deployed }) => ({ unit, deployed: deployed.filter(({ isInstall }) => !isInstall) }));
    return loadDeployedFleet(state, plans, names, commits);
  }

  #queriesOf(witnesses: readonly Witness[]): readonly CheckQuery[] {
    const queries = witnesses.flatMap((witness) => this.#known.get(checkKey(witness))?.query ?? []);
    return [...new Map(queries.map((query) => [query.key, query])).values()];
  }
}

export function isFailing({ result }: Reading): boolean {
  return result !== "passes" && result !== "silent";
}

function checkKey({ unit, id }: Pick<Witness, "unit" | "id">): string {
  return `${unit} ${id}`;
}

function readingOf(witness: Witness, { checks }: NodeFacts): Reading {
  const check = checks.get(witness.id);
  const { exit = null, passes = 0 } = check?.kind === "ran" ? check : {};
  if (exit === 0) return { witness, result: "passes", message: "" };
  if (passes > 0) return { witness, result: "unsteady", message: UNSTEADY };
  return { witness, result: exit === TIMED_OUT ? "hangs" : "fails", message: "" };
}

function silence(witness: Witness, message = "it could not be read"): Reading {
  return { witness, result: "silent", message };
}
