import { inParallelByGroup } from "../../kit/in-parallel-by-group.ts";
import { plural } from "../../kit/text.ts";
import type { RolloutTarget } from "../../model/observed/rollout-event.ts";
import { ALL_AT_ONCE, waveConcurrency } from "../../plan/waves/wave-concurrency.ts";
import type { WaveContext } from "./rollout-run.ts";
import type { RunningWave } from "./running-wave.ts";

/** During a long wave, progress is pushed at this interval. */
const RECORD_EVERY_MS = 60_000;

/** In a wave of more nodes than this, reading signals before each one would take longer than the visits. */
const LARGE_WAVE = 100;
const POLL_LARGE_WAVE_EVERY_MS = 5000;

interface Part {
  readonly wave: RunningWave;
  readonly target: RolloutTarget;
}

/**
 * Runs one wave of each of these units, whatever its purpose. Several units share the visit to a node. Returns false if
 * no node answered.
 */
export async function runWaves(waves: readonly RunningWave[], context: WaveContext): Promise<boolean> {
  const { stopCheck, visits, witnesses, run } = context;
  const parts: Part[] = [];
  for (const wave of waves) {
    const isAdmitted = (await witnesses?.admit(wave)) ?? true;
    const targets = isAdmitted ? await wave.open() : null;
    if (targets === null && waves.length === 1) return true;
    for (const target of targets ?? []) parts.push({ wave, target });
  }

  const byNode = [...Map.groupBy(parts, ({ target }) => target.node)].map(([node, own]) => ({ node, own }));
  const progress = new WaveProgress(waves, byNode.length, context);
  const begun = new Set<Part>();
  await witnesses?.beforeWaves(waves);
  if (await progress.record("starts")) {
    const units = waves.map(({ unit }) => unit);
    const isSimultaneous = waves.some((wave) => wave.isSimultaneous);
    const turns = isSimultaneous
      ? ALL_AT_ONCE
      : waveConcurrency(units, run.parallel, (node) => visits.interrupts(units, node));

    await inParallelByGroup(byNode, turns, async ({ node, own }) => {
      // Reading the signals may hold a wave, so the holds are checked again afterwards.
      if (own.some(({ wave }) => !wave.isHeld)) await progress.beforeNode();
      const due = own.filter(({ wave }) => !wave.isHeld);
      if (due.length === 0 || !(await stopCheck.mayContinue())) return;

      for (const part of await visitNode(node, due, context)) begun.add(part);
      await progress.afterNode();
    });

    const read = new Set<string>();
    for (const wave of waves) await wave.recheckCanaries(read);
    await visits.selfChecks.record(run);
  }

  for (const wave of waves) {
    const postponed = parts.filter((part) => part.wave === wave && !begun.has(part));
    wave.close(postponed.map(({ target }) => target));
  }

  await witnesses?.afterWaves();

  // Successes need no push of their own, because the run pushes again before it changes another node.
  if (waves.some(({ hasFailed }) => hasFailed)) await progress.record("ends");
  return parts.length > 0;
}

/** Applies the units in their order. Consecutive ones share a visit if they cannot affect each other. Returns the parts that were visited. */
async function visitNode(node: string, parts: readonly Part[], context: WaveContext): Promise<ReadonlySet<Part>> {
  const visited = new Set<Part>();
  for (const [index, part] of parts.entries()) {
    if (visited.has(part)) continue;
    // The caller has already made these checks for the first part.
    const mayStart = index === 0 || (!part.wave.isHeld && (await context.stopCheck.mayContinue()));
    if (!mayStart) continue;

    const together = await visitTogether(node, parts.slice(index), context);
    if (together.length === 0) await part.wave.visit(part.target);
    for (const done of [part, ...together]) visited.add(done);
  }
  return visited;
}

/** Returns the first parts, which it has visited together, or none. */
async function visitTogether(node: string, parts: readonly Part[], context: WaveContext): Promise<readonly Part[]> {
  const end = parts.findIndex(({ wave }) => wave.isHeld || wave.drains(node));
  const candidates = end === -1 ? parts : parts.slice(0, end);
  if (candidates.length < 2) return [];

  const visit = candidates.map(({ wave, target }) => ({
    wave,
    target,
    unit: wave.unit,
    attempt: wave.attemptOn(target),
  }));
  const ended = await context.visits.applyTogether(visit, node, context.run);
  for (const part of visit) {
    const result = ended?.get(part);
    if (result !== undefined) part.wave.recordVisit(part.target, part.attempt, result);
  }
  return candidates.slice(0, ended?.size ?? 0);
}

/** Pushes what the waves have done, and brings them the signals that operators have sent meanwhile. */
class WaveProgress {
  readonly #waves: readonly RunningWave[];
  readonly #context: WaveContext;
  readonly #pollEveryMs: number;
  #polledAtMs: number;
  #poll: Promise<void> | null = null;
  #hasFinishedNode = false;

  constructor(waves: readonly RunningWave[], nodes: number, context: WaveContext) {
    this.#waves = waves;
    this.#context = context;
    this.#pollEveryMs = nodes > LARGE_WAVE ? POLL_LARGE_WAVE_EVERY_MS : 0;
    this.#polledAtMs = context.run.clock.now().getTime();
  }

  /** Returns false if the push failed, which stops the run. */
  async record(what: string): Promise<boolean> {
    const [first, ...others] = this.#waves;
    const otherUnits = others.length === 0 ? "" : `, with ${plural(others.length, "other unit")},`;
    const isRecorded = await first?.record(what, otherUnits);
    if (!isRecorded) return false;

    for (const wave of this.#waves) wave.applySignals();
    return true;
  }

  /** Reads signals if the node had to wait for another one. Nodes that start together share one read. */
  async beforeNode(): Promise<void> {
    const nowMs = this.#context.run.clock.now().getTime();
    const isPollDue = this.#hasFinishedNode && nowMs - this.#polledAtMs >= this.#pollEveryMs;
    if (isPollDue && this.#poll === null) {
      this.#hasFinishedNode = false;
      this.#polledAtMs = nowMs;
      this.#poll = this.#readSignals().finally(() => {
        this.#poll = null;
      });
    }
    await this.#poll;
  }

  async afterNode(): Promise<void> {
    const { run, recorder } = this.#context;
    this.#hasFinishedNode = true;
    if (run.clock.now().getTime() - recorder.flushedAt.getTime() >= RECORD_EVERY_MS) await this.record("continues");
  }

  async #readSignals(): Promise<void> {
    if (await this.#context.recorder.hasNews()) await this.record("continues");
    // A companion's push may have fetched a signal already.
    else for (const wave of this.#waves) wave.applySignals();
  }
}
