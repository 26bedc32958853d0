import { lies } from "./honesty.ts";
import { type Operation, operationsOf } from "./operations.ts";
import { type Finding, type Judge, kindOf, operationNamed, settled } from "./search.ts";
import type { Declared } from "./world/declared.ts";
import type { World } from "./world/world.ts";

export interface Day {
  readonly fleet: Declared;
  readonly seed: number;
  /** The number of operations in the sequence. */
  readonly length: number;
  /** The kinds of operations that would make this fleet invalid. */
  readonly without?: readonly string[];
}

/** Runs one seeded random sequence of operations, and shrinks each finding to the operations that it needs. */
export async function randomDay({ fleet, seed, length, without = [] }: Day, judge: Judge): Promise<readonly Finding[]> {
  const operations = operationsOf(fleet).filter(({ kind }) => !without.includes(kind));
  const random = randomNumbers(seed);
  const world = await settled(fleet);
  const path: string[] = [];
  for (let count = 0; count < length && !isBroken(world); count++) {
    const operation = chosen(operations, random);
    await operation.run(world);
    path.push(operation.name);
  }
  const findings = await judge.findings(world, path);
  return Promise.all(findings.map((finding) => shrunk(finding, fleet, judge)));
}

function isBroken(world: World): boolean {
  return world.harm.breaches.length > 0 || world.breaches.length > 0 || lies(world).length > 0;
}

/** Picks `reconcile` about half of the time. Otherwise, every kind of operation is equally likely. */
function chosen(operations: readonly Operation[], random: () => number): Operation {
  const pick = <Value>(values: readonly Value[]): Value => {
    const value = values[Math.floor(random() * values.length)];
    if (value === undefined) throw new Error("there is nothing to choose from");
    return value;
  };
  if (random() < 0.45) return operationNamed(operations, "reconcile");
  const kind = pick([...new Set(operations.map((one) => one.kind))]);
  return pick(operations.filter((one) => one.kind === kind));
}

/** Removes operations in ever smaller chunks for as long as the same finding still occurs. */
async function shrunk(finding: Finding, fleet: Declared, judge: Judge): Promise<Finding> {
  let best = finding;
  for (let size = Math.ceil(best.path.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let at = 0; at < best.path.length;) {
      const fewer = [...best.path.slice(0, at), ...best.path.slice(at + size)];
      const again = (await played(fleet, fewer, judge)).find((one) => kindOf(one) === kindOf(finding));
      if (again === undefined) at += size;
      else best = again;
    }
  }
  return best;
}

/** Runs a sequence of operations and returns the invariant violations. */
async function played(fleet: Declared, path: readonly string[], judge: Judge): Promise<readonly Finding[]> {
  const operations = operationsOf(fleet);
  const world = await settled(fleet);
  for (const name of path) await operationNamed(operations, name).run(world);
  return judge.findings(world, path);
}

/** Returns a seeded generator (mulberry32) of numbers from 0 to 1. */
export function randomNumbers(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
}
