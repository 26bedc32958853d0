import { inParallelByGroup } from "../../kit/in-parallel-by-group.ts";
import { plural } from "../../kit/text.ts";
import { type ReadyUnitPlan, readyUnitPlans, sharedVisitKey } from "../../plan/fleet/attempts.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { waveConcurrency } from "../../plan/fleet/wave-concurrency.ts";
import { announceWave, nextWaveNodes } from "./announce-wave.ts";
import type { RolloutRun } from "./rollout-run.ts";
import type { RunRecorder } from "./run-recorder.ts";
import { RunningWave } from "./running-wave.ts";

/** Selects the units whose waves run next: the first unit that is due, plus all units that can share its visits. */
export function selectJointPlans(
  plans: readonly UnitPlan[],
  recorder: Pick<RunRecorder, "markerOn">,
): readonly ReadyUnitPlan[] {
  const due = readyUnitPlans(plans);
  const [first] = due;
  if (first === undefined) return [];
  const ids = new Set(due.map(({ unit }) => unit.id));
  const visitsOf = (plan: ReadyUnitPlan) => sharedVisitKey(plan, ids, (node, unit) => recorder.markerOn(node, unit));
  const shared = visitsOf(first);
  return shared === null ? [first] : due.filter((plan) => plan === first || visitsOf(plan) === shared);
}

/**
 * Reads nodes before applying units with requirements, because a replaced machine may have lost a required unit.
 * Returns true if nodes were read, in which case the run must plan again.
 */
async function readFirst(plans: readonly ReadyUnitPlan[], context: RolloutRun): Promise<boolean> {
  const { read, visits, recorder, stopCheck, run } = context;
  const requiring = plans.filter(({ unit }) => unit.requires.length > 0);
  const nodes = new Set(requiring.flatMap(nextWaveNodes).filter((node) => !read.has(node)));
  if (nodes.size === 0 || !(await stopCheck.mayContinue())) return false;
  for (const node of nodes) read.add(node);
  for (const { node, newReport } of await visits.check([...nodes], run))
    if (newReport !== null) recorder.report(node, newReport);
  return true;
}

/** Runs the next wave of the given units, after which the caller plans again. Returns false if no node answered. */
export async function runWaves(plans: readonly ReadyUnitPlan[], context: RolloutRun): Promise<boolean> {
  if (await readFirst(plans, context)) return true;
  const [only] = plans;
  if (plans.length !== 1 || only === undefined) return runTogether(plans, context);
  const announced = await announceWave(only, context);
  return announced === null || new RunningWave(only, announced, context).run();
}

async function runTogether(plans: readonly ReadyUnitPlan[], context: RolloutRun): Promise<boolean> {
  const { stopCheck, visits, run } = context;
  const open: { readonly wave: RunningWave; readonly able: Awaited<ReturnType<RunningWave["open"]>> }[] = [];
  for (const plan of plans) {
    const announced = await announceWave(plan, context);
    if (announced === null) continue;
    const wave = new RunningWave(plan, announced, context);
    open.push({ wave, able: await wave.open() });
  }
  const waves = open.map(({ wave }) => wave);
  const parts = open.flatMap(({ wave, able }) => (able ?? []).map((target) => ({ wave, target })));
  const targets = [...new Map(parts.map(({ target }) => [target.node, target])).values()];
  const [first] = waves;
  const begun = new Set<(typeof parts)[number]>();
  const others = `, with ${plural(waves.length - 1, "other unit")},`;
  if (first !== undefined && (await first.record("starts", others))) {
    for (const wave of waves) wave.applySignals();
    const units = waves.map(({ unit }) => unit);
    const turns = waveConcurrency(units, run.parallel, (node) => visits.interrupts(units, node));
    await inParallelByGroup(targets, turns, async ({ node }) => {
      const own = parts.filter(({ wave, target }) => target.node === node && !wave.isHeld);
      if (own.length === 0 || !(await stopCheck.mayContinue())) return;
      const visit = own.map((part) => {
        const { wave, target } = part;
        return { part, unit: wave.unit, target, attempt: wave.attemptOn(target) };
      });
      const ended = await visits.applyTogether(visit, node, run);
      for (const one of visit) {
        const { part, target, attempt } = one;
        const { wave } = part;
        const done = ended?.get(one);
        if (done === undefined && (wave.isHeld || !(await stopCheck.mayContinue()))) continue;
        begun.add(part);
        if (done === undefined) await wave.visit(target);
        else wave.recordVisit(target, attempt, done);
        await first.recordMeanwhile(waves, others);
      }
    });
    const read = new Set<string>();
    for (const wave of waves) await wave.recheckCanaries(read);
  }
  for (const wave of waves)
    wave.close(parts.flatMap((part) => (part.wave === wave && !begun.has(part) ? part.target : [])));
  if (waves.some(({ hasFailed }) => hasFailed)) await first?.record("ends", others);
  return targets.length > 0;
}
