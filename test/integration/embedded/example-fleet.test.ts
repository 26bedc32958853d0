import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { NodeFacts } from "../../../src/model/node/node-facts.ts";
import { EXAMPLE_INSTALLED, EXAMPLE_OUTDATED, EXAMPLE_PACKAGES } from "../../support/embedded/example-packages.ts";
import { itemsOf, outcomes, startTrial, type Trial } from "../../support/embedded/trial.ts";

const example = fileURLToPath(new URL("../../fixtures/sample-fleet/", import.meta.url));
/** One node of each class. db-02 and web-02 are the same as db-01 and web-01. */
const names = ["db-01", "desk-01", "web-01"];

/** These tests check the example fleet that `npm start` uses against its embedded nodes. */
describe("the example fleet on embedded demo nodes", () => {
  let trial: Trial;

  beforeAll(async () => {
    trial = await startTrial(
      example,
      names.map((name) => ({
        name,
        repository: EXAMPLE_PACKAGES,
        installed: [...EXAMPLE_OUTDATED, ...(EXAMPLE_INSTALLED[name] ?? [])],
      })),
    );
  });
  afterAll(() => trial.close());

  it("reports each apply step in order, and converges, with a second apply for the service upgrade", async () => {
    const result = await trial.apply(...names);
    const others = names.filter((name) => !name.startsWith("web-"));
    expect(outcomes(result), JSON.stringify(result.outcomes)).toMatchObject(
      Object.fromEntries(others.map((name) => [name, "converged"])),
    );
    const steps = trial.progress.flatMap((event) =>
      event.kind === "acting" && event.node === "web-01" ? [event] : [],
    );
    const items = itemsOf(result, "web-01").filter((item) => !item.endsWith("upgrade:shop"));
    expect(steps.map(({ step }) => step)).toEqual(steps.map((_step, index) => index + 1));
    const ofUpgrade = steps.filter(({ phase }) => phase !== null);
    expect(ofUpgrade.length, JSON.stringify(result.outcomes)).toBeGreaterThan(0);
    expect(steps.length - ofUpgrade.length, steps.map(({ what }) => what).join("\n")).toBe(items.length);
    expect(outcomes(await trial.apply("web-01"))).toEqual({ "web-01": "converged" });
  });

  it.each(names)("returns over SSH the same facts as the in-memory model of %s", async (name) => {
    const { answered, model } = await trial.observe(name);
    expect(answered.kind).toBe("observed");
    if (answered.kind === "observed") expect(comparable(answered.facts)).toEqual(comparable(model));
  });
});

/** Drops the facts that only one side models: directory sizes, numeric ids, boot ids, times and the processes of units. */
function comparable(facts: NodeFacts) {
  const paths = [...facts.paths].map(([path, { found }]) => {
    if (found === null) return [path, null];
    const { uid: _uid, gid: _gid, size, ...rest } = found;
    return [path, { ...rest, size: found.type === "directory" ? null : size }];
  });
  const units = [...facts.units].map(([key, unit]) => [
    key,
    { ...unit, server: null, activeForMs: unit.activeForMs !== null },
  ]);
  return { identity: { ...facts.identity, bootId: null }, packages: facts.packages, paths, units: new Map(units) };
}
