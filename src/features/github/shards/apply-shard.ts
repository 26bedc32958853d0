import { withRedactedText } from "../../../engine/node/masked.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import type { FinishedVisit, WaveRecorder } from "../../../engine/run/rollout-run.ts";
import { runWaves } from "../../../engine/run/run-waves.ts";
import { RunningWave } from "../../../engine/run/running-wave.ts";
import { StopCheck } from "../../../engine/run/stop-check.ts";
import type { Shard } from "../../../engine/shards/sharded-wave.ts";
import { Visits } from "../../../engine/visit/visits.ts";
import type { NodeOutcome } from "../../../model/node/node-outcome.ts";
import type { Marker } from "../../../model/observed/marker.ts";
import type { RolloutEventBody } from "../../../model/observed/rollout-event.ts";
import type { NodeSubmission, ShardSubmission } from "../../../model/observed/shard-submission.ts";
import type { UnitId } from "../../../model/unit.ts";
import type { NewReport } from "../../../observed/merge-report.ts";
import { NO_FILES } from "../../../ports/no-files.ts";
import type { HeldLock } from "../../../ports/observed-store.ts";
import type { Secrets } from "../../../ports/secrets.ts";
import type { SecretValues } from "../../../resources/contract.ts";

export interface ShardRun {
  readonly run: RunContext & { readonly lock: HeldLock };
  readonly secrets: SecretValues;
  /** The time after which no further node is started. */
  readonly deadline: Date;
  readonly interrupted: () => boolean;
}

/** Applies one shard of a wave. The results are returned as a submission instead of being written to observed state. */
export async function applyShard(
  shard: Shard,
  { run, secrets, deadline, interrupted }: ShardRun,
): Promise<{ readonly submission: ShardSubmission; readonly visits: readonly FinishedVisit[] }> {
  const { state, observedState, plan, nodes, commit } = shard;
  const done: FinishedVisit[] = [];
  const visits = new Visits({
    state,
    secrets,
    observedState: { ...observedState, heartbeats: new Map() },
    now: run.clock.now(),
  });

  const stopCheck = new StopCheck({ clock: run.clock, deadline, lock: run.lock, interrupted });
  const submissions = new Submissions(shard, run.secrets);
  const recorder: WaveRecorder = {
    append: (_unit, _digest, body) => submissions.append(body),
    mark: (node, marker) => submissions.mark(node, marker),
    markerOn: (node) => submissions.of(node).marker ?? undefined,
    report: (node, newReport) => submissions.report(node, newReport),
    heartbeat: (outcome) => submissions.end(outcome),
    mayAnswer: () => shard.othersFollow,
    flush: async () => ({ kind: "unchanged", files: NO_FILES }),
    hasNews: async () => false,
    flushedAt: run.clock.now(),
    observedState: { states: observedState.states, reconciled: null, rollouts: new Map() },
  };

  const onNode = (visit: FinishedVisit): void => void done.push(visit);
  const alone = { visited: new Set<string>(), signalCount: 0, appliedVisits: new Map() };
  const context = { state, commit, visits, stopCheck, run, recorder, onNode, ...alone };
  run.progress.event({ kind: "begin", task: "reconcile", nodes });
  await runWaves([new RunningWave(plan, { number: 1, nodes }, context)], context);
  await visits.forgetRollbacks(run);

  const { id: unit, digest } = plan.unit;
  const submission: ShardSubmission = {
    v: 1,
    run_id: run.runId,
    epoch: run.lock.epoch,
    unit: unit as UnitId,
    digest,
    nodes: nodes.map((node) => submissions.of(node)),
  };
  return { submission, visits: done };
}

/** Collects, per node, the results that a normal run would write to observed state. */
class Submissions {
  readonly #shard: Shard;
  readonly #secrets: Pick<Secrets, "redact">;
  readonly #nodes = new Map<string, NodeSubmission>();

  constructor(shard: Shard, secrets: Pick<Secrets, "redact">) {
    this.#shard = shard;
    this.#secrets = secrets;
  }

  of(node: string): NodeSubmission {
    const { observedState, plan } = this.#shard;
    const marker = observedState.states.get(node)?.markers.find(({ unit }) => unit === plan.unit.id) ?? null;
    return this.#nodes.get(node) ?? { node, marker, look: null, outcome: null, ends: [] };
  }

  /** A submission with any other field would be rejected. */
  end({ node, outcome, message, cause }: NodeOutcome): void {
    const submitted = { node, outcome, message, ...(cause !== undefined && { cause }) };
    this.#set(node, { outcome: withRedactedText(submitted, this.#secrets) });
  }

  #set(node: string, news: Partial<NodeSubmission>): void {
    this.#nodes.set(node, { ...this.of(node), ...news });
  }

  mark(node: string, marker: Marker): void {
    this.#set(node, { marker });
  }

  append(body: RolloutEventBody): void {
    if (!("node" in body) || body.event === "node-started") return;
    this.#set(body.node, { ends: [...this.of(body.node).ends, withRedactedText(body, this.#secrets)] });
  }

  /** Stores a node's report, and lists the units known from observed state that this report did not compare. */
  report(node: string, { report, isCompared }: NewReport): void {
    const { states, reports } = this.#shard.observedState;
    const units = [
      ...(states.get(node)?.markers ?? []).map(({ unit }) => unit),
      ...(Object.keys(reports.get(node)?.digests ?? {}) as UnitId[]),
      ...(Object.keys(report.digests) as UnitId[]),
    ];
    const not_compared = [...new Set(units)].filter((unit) => !isCompared(unit));
    this.#set(node, { look: { report, not_compared } });
  }
}
