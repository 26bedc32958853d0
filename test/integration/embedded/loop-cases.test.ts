import { rmSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { CheckResult } from "../../../src/engine/run/check.ts";
import { CASE_PACKAGES } from "../../support/embedded/case-packages.ts";
import { readLoopCases, writeCaseRepository } from "../../support/embedded/loop-cases.ts";
import { itemsOf, outcomes, startTrial, type Trial } from "../../support/embedded/trial.ts";

const cases = readLoopCases();

/** Each case is one node. The whole fleet is checked, applied and checked again at once. */
describe("check, apply and check over SSH on embedded demo nodes", () => {
  const repository = writeCaseRepository(cases);
  let trial: Trial | undefined;
  let first: CheckResult;
  let applied: CheckResult;
  let last: CheckResult;

  beforeAll(async () => {
    const plans = cases.map(({ node }) => ({ name: node, repository: CASE_PACKAGES }));
    trial = await startTrial(repository, plans);
    for (const { node, given } of cases) {
      if (given === undefined) continue;
      const ran = await trial.fleet.node(node).shell(given);
      expect(ran, `${node}: ${given}`).toMatchObject({ exitCode: 0, stderr: "" });
    }
    first = await trial.check();
    applied = await trial.apply();
    last = await trial.check();
  });
  afterAll(async () => {
    await trial?.close();
    rmSync(repository, { recursive: true });
  });

  it.each(cases.map((one) => [one.name, one] as const))("give the expected results: %s", async (_name, one) => {
    expect(itemsOf(first, one.node)).toEqual(one.check);
    const message = applied.outcomes.find(({ node }) => node === one.node)?.message;
    expect(outcomes(applied)[one.node], message).toBe(one.outcome ?? "converged");
    expect(message).toContain(one.says ?? "");
    expect(itemsOf(last, one.node)).toEqual(one.left ?? []);
    if (one.then === undefined) return;
    const ran = await trial?.fleet.node(one.node).shell(one.then);
    expect(`${ran?.stdout}${ran?.stderr}`).toBe(one.prints);
  });
});
