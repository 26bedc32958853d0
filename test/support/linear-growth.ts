import { expect } from "vitest";

/** Ten times the input costs ten times as much in linear code, and a hundred times in quadratic code. */
const MAX_RATIO = 40;
/** Smaller measurements are mostly noise from the clock, the compiler and garbage collection. */
const NOISE_MICROSECONDS = 25_000;
const ATTEMPTS = 3;

function cpuOf(work: () => unknown): number {
  const start = process.cpuUsage();
  work();
  return process.cpuUsage(start).user;
}

/** Compares the CPU time of `size` with that of a tenth of it. `prepare` builds the input and returns the work to measure. */
export function expectLinearGrowth(size: number, prepare: (size: number) => () => unknown): void {
  let ratio = Number.POSITIVE_INFINITY;
  for (let attempt = 0; attempt < ATTEMPTS && ratio >= MAX_RATIO; attempt++) {
    const small = cpuOf(prepare(Math.ceil(size / 10)));
    ratio = cpuOf(prepare(size)) / Math.max(small, NOISE_MICROSECONDS);
  }
  expect(ratio, "the cost of ten times the input").toBeLessThan(MAX_RATIO);
}
