import { type ReadyUnitPlan, readyUnitPlans, sharedVisitKey } from "../../plan/fleet/attempts.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { announceWave, nextWaveNodes } from "./announce-wave.ts";
import type { RolloutRun } from "./rollout-run.ts";
import type { RunRecorder } from "./run-recorder.ts";
import { runWaves } from "./run-waves.ts";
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
  for (const { node, newReport } of await visits.checks.check([...nodes], run))
    if (newReport !== null) recorder.report(node, newReport);
  return true;
}

/** Runs the next wave of the given units, after which the caller plans again. Returns false if no node answered. */
export async function runPlans(plans: readonly ReadyUnitPlan[], context: RolloutRun): Promise<boolean> {
  if (await readFirst(plans, context)) return true;
  const waves: RunningWave[] = [];
  for (const plan of plans) {
    const announced = await announceWave(plan, context);
    if (announced !== null) waves.push(new RunningWave(plan, announced, context));
  }
  return waves.length === 0 || runWaves(waves, context);
}
