import { boardMarkdown } from "../../../src/features/board/board-markdown.ts";
import { metricProfileLookup } from "../../../src/features/monitoring/metrics.ts";
import { metricsText } from "../../../src/features/monitoring/metrics-text.ts";
import { idleAdvice } from "./advice.ts";
import { unreportedDrains } from "./availability.ts";
import { lies } from "./honesty.ts";
import { Liveness } from "./liveness.ts";
import { type Kind, type Operation, operationsOf } from "./operations.ts";
import { hiddenDrains } from "./restoration.ts";
import { roundLies } from "./rounds.ts";
import { keyOf } from "./state-key.ts";
import { hiddenByWaiting } from "./waiting.ts";
import { boardsIn } from "./world/boards.ts";
import type { Declared } from "./world/declared.ts";
import { BEFORE_CLOCKS_GO_BACK } from "./world/recurring-parcel.ts";
import { Runs } from "./world/runs.ts";
import { World } from "./world/world.ts";

/** A violated invariant, and the operations that lead to it. */
export interface Finding {
  readonly law:
    | "containment"
    | "honesty"
    | "liveness"
    | "foresight"
    | World["breaches"][number]["law"]
    | "advice"
    | "the end";
  readonly what: string;
  readonly path: readonly string[];
  readonly told: readonly string[];
}

export interface Search {
  readonly fleet: Declared;
  readonly kinds: readonly Kind[];
  readonly depth: number;
  /** The operations that every sequence starts with. They do not count towards the depth. */
  readonly start?: readonly string[];
}

export interface Searched {
  readonly states: number;
  readonly findings: readonly Finding[];
}

/** A simulated fleet, and the operations that produced it. */
interface Place {
  readonly world: World;
  readonly key: string;
  readonly path: readonly string[];
}

/** Tries every sequence of these operations up to a depth, and visits each state once. */
export async function searched({ fleet, kinds, depth, start = [] }: Search): Promise<Searched> {
  const operations = operationsOf(fleet).filter(({ kind }) => kinds.includes(kind));
  const runs = new Runs();
  const judge = new Judge(runs);
  const begin = await settled(fleet);
  for (const name of start) await operationNamed(operationsOf(fleet), name).run(begin);
  const key = keyOf(begin);
  const seen = new Set([key]);
  const found = new Map<string, Finding>();
  let layer: readonly Place[] = [{ world: begin, key, path: start }];
  for (let level = 0; level < depth; level++) {
    const next: Place[] = [];
    for (const place of layer) {
      for await (const after of newPlaces(place, operations, runs, seen)) {
        const findings = await judge.findings(after.world, after.path, after.key);
        for (const finding of findings) found.set(kindOf(finding), found.get(kindOf(finding)) ?? finding);
        // A state with a violation is not expanded, because its successors would repeat the same finding.
        if (findings.length === 0) next.push(after);
      }
    }
    layer = next;
  }
  return { states: seen.size, findings: [...found.values()] };
}

/** Yields the states that are one operation away and have not been seen yet. */
async function* newPlaces(
  { world, key: before, path }: Place,
  operations: readonly Operation[],
  runs: Runs,
  seen: Set<string>,
): AsyncGenerator<Place> {
  for (const { name, run } of operations) {
    const after = name === "reconcile" ? await runs.after(world, before) : world.clone();
    if (name !== "reconcile" && !(await run(after))) continue;
    const key = keyOf(after);
    if (seen.has(key)) continue;
    seen.add(key);
    yield { world: after, key, path: [...path, name] };
  }
}

/** Returns a simulated fleet with everything applied. */
export async function settled(fleet: Declared): Promise<World> {
  const world = new World(fleet);
  if (fleet.options.includes("recurring")) world.nowMs = BEFORE_CLOCKS_GO_BACK;
  await world.reconcile();
  for (const role of fleet.options.includes("gated") ? Object.keys(fleet.roles) : []) {
    await world.signal("promote", role);
    await world.reconcile();
  }
  return world;
}

/** Checks all invariants on one simulated fleet. */
export class Judge {
  readonly #runs: Runs;
  readonly #liveness: Liveness;

  constructor(runs = new Runs()) {
    this.#runs = runs;
    this.#liveness = new Liveness(runs);
  }

  async findings(world: World, path: readonly string[], key = keyOf(world)): Promise<Finding[]> {
    const of = (law: Finding["law"], whats: readonly string[], told: readonly string[] = []) =>
      whats.map((what) => ({ law, what, path, told }));
    expectPages(world);
    const isGated = world.declared.options.includes("gated");
    const broken = [
      ...of("containment", [...world.harm.breaches, ...world.rounds.breaches]),
      ...of("honesty", roundLies(world)),
      ...of("honesty", [...lies(world), ...(isGated ? await hiddenByWaiting(world) : [])]),
      ...of("restoration", hiddenDrains(world)),
      // The next scheduled run is judged too, because it is the one that has to finish a rollback.
      ...(await this.#runs.after(world, key)).breaches.flatMap(({ law, what }) => of(law, [what])),
      ...of("availability", await unreportedDrains(world)),
    ];
    if (broken.length > 0) return broken;
    const { by, left, told } = await this.#liveness.endingOf(world);
    // A drain that fails stops the rollout, even if only the load balancer was unreachable.
    const needsWord = isGated || world.declared.options.includes("balanced") || path.some((name) => BY_WORD.test(name));
    const stuck =
      by === "stuck" ? ["no printed line leads on"] : by === "advised" && !needsWord ? ["it takes a person"] : [];
    return [
      ...of("liveness", stuck, told),
      ...of("the end", left),
      ...of("foresight", await this.#runs.unplanned(world, key)),
      ...of("advice", await idleAdvice(world, this.#runs, key)),
    ];
  }
}

/** The pages of the observed branch must render in every state. */
function expectPages(world: World): void {
  const { observedState, state } = world;
  const { board } = boardsIn(world);
  const texts = [boardMarkdown(board), metricsText(board, observedState.rollouts, metricProfileLookup(state))];
  if (texts.some((text) => text === "")) throw new Error("a page of the record is empty");
}

/**
 * After these operations (an operator's signal, a manual change or an unconfirmed change), convergence may need an
 * operator.
 */
const BY_WORD = /^(roll back|freeze|pause|cancel|tamper|fill|the service|slow down|mistype|break the round)/;

/** Normalizes a finding, so that the same fault on another node counts as a duplicate. */
export function kindOf({ law, what, told }: Finding): string {
  return [law, what, ...(law === "liveness" ? told.slice(0, 1) : [])]
    .join(": ")
    .replace(/\b[nd]\d+\b/g, "NODE")
    .replace(
      /\b(good|fails|cuts|picky|dies|sick|skips|wrecks|spoils|stops|token|wrong)-\d+|\b[0-9a-f]{12,}|\d{4}-\d\d-\d\d\S*/g,
      "…",
    );
}

export function findingText({ law, what, path, told }: Finding): string {
  return [`${law}: ${what}`, `  ${path.join(", ")}`, ...told.map((line) => `    ${line}`)].join("\n");
}

export function operationNamed(operations: readonly Operation[], name: string): Operation {
  const found = operations.find((one) => one.name === name);
  if (found === undefined)
    throw new Error(`no operation ${name}; there are: ${operations.map((one) => one.name).join(", ")}`);
  return found;
}
