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
  readonly result: "passes" | "fails" | "hangs" | "silent";
  /** The output of a check that has had its time to recover, or why its node is silent. It is safe to show. */
  readonly message: string;
}

interface KnownCheck {
  readonly query: CheckQuery;
  readonly timeoutMs: number;
}

const TIMED_OUT = 124;

/** Runs the checks of witnesses, in the versions that their nodes have. */
export class WitnessReader {
  readonly #context: () => WitnessContext;
  /** The checks by role and id. An id follows from the text, so every node and version that has it means the same. */
  readonly #known = new Map<string, KnownCheck | null>();

  constructor(context: () => WitnessContext) {
    this.#context = context;
  }

  /** Runs each check once, with one request for each node. The nodes in `justRead` answer from their latest check. */
  async read(witnesses: readonly Witness[], justRead: ReadonlySet<string> = new Set()): Promise<readonly Reading[]> {
    const { state, visits, run } = this.#context();

    return this.#onEachNode(witnesses, async (name, own) => {
      const latest = justRead.has(name) ? visits.checks.observation(name) : undefined;
      if (latest?.kind === "observed" && own.every(({ id }) => latest.observed.facts.checks.has(id)))
        return own.map((witness) => readingOf(witness, latest.observed.facts));

      const node = nodeIn(state, name);
      if (node === undefined) return [];

      const queries = { ...NO_QUERIES, checks: this.#queriesOf(own), areChecksConcurrent: true } as const;
      const read = await run.transport.observe(nodeTarget(state, node), queries);
      const answer = validateObservation({ node, fleet: state.fleet.identity }, read);
      if (answer.kind === "failure") return own.map((witness) => silence(witness, answer.message));
      return own.map((witness) => readingOf(witness, answer.facts));
    });
  }

  /** Gives failing checks the `health_timeout` of their roles. Where `mayStart` allows it, a dead service is started once. */
  async awaitRecovery(
    witnesses: readonly Witness[],
    mayStart: (witness: Witness) => boolean,
  ): Promise<readonly Reading[]> {
    const waited = await this.#waitOnNodes(witnesses, mayStart);

    // One node's wait may have ended before the service that it needs was started on another.
    const again = await this.read(waited.filter(({ result }) => result === "fails").map(({ witness }) => witness));
    const late = again.filter(({ result }) => result === "passes");
    return waited.map((reading) => late.find(({ witness }) => witness === reading.witness) ?? reading);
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
  return result === "fails" || result === "hangs";
}

function checkKey({ unit, id }: Pick<Witness, "unit" | "id">): string {
  return `${unit} ${id}`;
}

function readingOf(witness: Witness, { checks }: NodeFacts): Reading {
  const check = checks.get(witness.id);
  const status = check?.kind === "ran" ? check.exit : null;
  if (status === TIMED_OUT) return { witness, result: "hangs", message: "" };
  return { witness, result: status === 0 ? "passes" : "fails", message: "" };
}

function silence(witness: Witness, message = "it could not be read"): Reading {
  return { witness, result: "silent", message };
}
