import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { HoldReason, NodeTraits, WaveCandidate, WaveInput, WavePolicy } from "../../../src/strategies/contract.ts";
import { STRATEGIES, strategy } from "../../../src/strategies/index.ts";

const PLAIN: WavePolicy = { canary: null, concurrent: false, failureThreshold: 0.2 };
const { waves, holds } = strategy("waves");

type Known = Partial<Omit<WaveInput, "candidates" | "policy">>;
const wavesOf = (candidates: readonly WaveCandidate[], policy: Partial<WavePolicy> = {}, known: Known = {}) =>
  waves({ candidates, proved: [], others: [], ...known, policy: { ...PLAIN, ...policy } });

function node(name: string, more: Partial<WaveCandidate> = {}): WaveCandidate {
  return {
    node: name,
    action: "converge",
    digest: "d".repeat(64),
    class: "server",
    os: "linux",
    unavailable: false,
    halfway: false,
    unfit: false,
    observedAt: "2026-11-29T06:00:00Z",
    missedLastContact: false,
    ...more,
  };
}

const db = (name: string, more: Partial<WaveCandidate> = {}) => node(name, { class: "database", ...more });

describe("the choice of canary", () => {
  // rollout-model/4.wave-canary, rollout-model/4.canary-same-class, rollout-model/4.canary-default,
  // rollout-model/4.wave-other-class, rollout-model/4.wave-rest
  it("picks a node of the majority class and OS, then one of another class, then the rest", () => {
    const { waves: list, reasons } = wavesOf([node("web-03"), db("db-01"), node("web-02"), node("web-04")]);
    expect(list).toEqual([["web-02"], ["db-01"], ["web-03", "web-04"]]);
    expect(reasons).toEqual({
      canary: "web-02: majority class server on linux (3 of 4), last answered 2026-11-29 06:00 UTC",
      second_canary: { missing: false, why: "db-01: database on linux, last answered 2026-11-29 06:00 UTC" },
      warnings: [],
    });
  });

  const silent = { missedLastContact: true };
  it.each<[string, readonly WaveCandidate[], string | null, string, RegExp]>([
    ["that an earlier visit left halfway", [node("a"), db("z", { halfway: true })], "a", "z", /did not succeed there/],
    // rollout-model/4.canary-override
    ["that the author names", [node("a"), node("b"), db("z")], "z", "z", /^z: declared in canary:; database on linux/],
    ["that did not fail with it", [node("a", { unfit: true }), node("b")], null, "b", /majority/],
    [
      "that did not fail, though the author names one that did",
      [node("a", { unfit: true }), node("b")],
      "a",
      "b",
      /^b/,
    ],
    ["that failed, where all have", [node("a", { unfit: true }), node("b", { unfit: true })], null, "a", /^a/],
    ["that answered lately", [node("a", silent), node("b", { observedAt: null }), node("c")], null, "c", /^c/],
    ["of the class that answers, where two are as large", [node("a"), db("z", silent)], null, "a", /answered lately/],
    ["of the class that is first by name, else", [node("a"), db("z")], null, "z", /tied with server .* by name/],
  ])("picks a node %s", (_what, candidates, canary, first, why) => {
    const { waves: list, reasons } = wavesOf(candidates, { canary });
    expect(list[0]).toEqual([first]);
    expect(reasons.canary).toMatch(why);
  });

  it.each([
    ["it is not due", "q", "q does not change now"],
    ["it is down", "b", "b is down or does not answer"],
    ["it failed", "c", "c failed before"],
  ])("replaces the declared canary, with a warning, when %s", (_what, canary, why) => {
    const { reasons } = wavesOf([node("a"), node("b", { unavailable: true }), node("c", { unfit: true })], { canary });
    expect(reasons.warnings).toEqual([`the declared canary ${why}; a goes first`]);
  });

  it("warns when the canary missed its last contact", () => {
    const { reasons } = wavesOf([node("a", silent)]);
    expect(reasons.warnings).toEqual(["the canary a last answered 2026-11-29 06:00 UTC"]);
  });

  it("does not change when another node merely answered more recently", () => {
    const later = [node("a"), node("b", { observedAt: "2026-11-29T07:00:00Z" }), db("z")];
    expect(wavesOf(later).waves).toEqual(wavesOf([node("a"), node("b"), db("z")]).waves);
  });

  // rollout-model/4.concurrent
  it("picks two nodes of the same class with concurrent: true, and warns if it cannot", () => {
    const { waves: list, reasons } = wavesOf([node("a"), db("d"), node("b"), node("c")], { concurrent: true });
    expect([list, reasons.warnings]).toEqual([[["a", "b"], ["d"], ["c"]], []]);
    expect(reasons.canary).toContain("; and b at the same time");
    expect(wavesOf([node("a")], { concurrent: true }).reasons.warnings).toEqual([
      "concurrent: true needs two nodes; only a is available",
    ]);
    const mixed = wavesOf([node("a"), db("z")], { concurrent: true, canary: "a" });
    expect(mixed.waves).toEqual([["a", "z"]]);
    expect(mixed.reasons.warnings).toEqual([expect.stringContaining("no second server on linux")]);
  });
});

it("a node that missed its last contact goes in the last wave, so that it delays no others", () => {
  const all = [node("a"), node("b", { missedLastContact: true }), node("c"), node("d")];
  expect(wavesOf(all).waves).toEqual([["a"], ["c", "d"], ["b"]]);
  expect(wavesOf(all, {}, { proved: [node("e")] }).waves).toEqual([["a", "c", "d"], ["b"]]);
});

describe("the second canary", () => {
  const mac = node("m", { os: "macos" });
  it.each<[string, readonly WaveCandidate[], string]>([
    ["another OS where there is no other class", [node("a"), node("b"), mac], "m"],
    ["another class rather than only another OS", [node("a"), node("b"), mac, db("z")], "z"],
    [
      "a node that answers rather than another class",
      [node("a"), node("b"), mac, db("z", { missedLastContact: true })],
      "m",
    ],
    ["a node that has not failed", [node("a"), node("b"), mac, db("z", { unfit: true })], "m"],
  ])("is chosen by preferring %s", (_what, candidates, second) =>
    expect(wavesOf(candidates).waves[1]).toEqual([second]),
  );

  const kin = (name: string): NodeTraits => ({ node: name, class: "database", os: "linux" });
  it.each<[string, readonly WaveCandidate[], readonly NodeTraits[], string]>([
    ["it is the only target", [node("a")], [], "a is the only target"],
    ["all are of one kind", [node("a"), node("b")], [], "all 2 targets are server on linux"],
    [
      "the others are down",
      [node("a"), db("z", { unavailable: true })],
      [kin("y")],
      "nodes of another class or OS are down or do not answer: z",
    ],
    [
      "the others are claimed or declined",
      [node("a"), node("b")],
      [kin("z"), kin("y")],
      "nodes of another class or OS do not change now: y, z",
    ],
    // rollout-model/4.wave-other-mandatory
  ])("is reported as missing, with the reason, when %s", (_what, candidates, others, why) => {
    expect(wavesOf(candidates, {}, { others }).reasons.second_canary).toEqual({ missing: true, why });
    // The reason stays the same after the first canary has succeeded.
    const [first, ...rest] = candidates;
    if (first === undefined || rest.every(({ unavailable }) => unavailable)) return;
    expect(wavesOf(rest, {}, { others, proved: [first] }).reasons.second_canary).toEqual({ missing: true, why });
  });
});

describe("the remaining waves of a rollout", () => {
  it.each<[string, readonly WaveCandidate[], Partial<WavePolicy>, readonly (readonly string[])[]]>([
    ["on nobody", [], {}, [["b"], ["y"], ["c"]]],
    ["on one kind: only the second canary is still due", [node("a")], {}, [["y"], ["b", "c"]]],
    ["on two kinds: the rest follows", [node("a"), db("z")], {}, [["b", "c", "y"]]],
    ["on one node, where two go at once", [node("a")], { concurrent: true }, [["b", "c"], ["y"]]],
  ])("depend on where the change has already succeeded: %s", (_what, proved, policy, expected) => {
    expect(wavesOf([db("y"), node("b"), node("c")], policy, { proved }).waves).toEqual(expected);
  });
});

describe("whether failed nodes halt a rollout", () => {
  const nodes = (count: number) => Array.from({ length: count }, (_, index) => node(`n${index}`));
  it.each<[string, readonly NodeTraits[], readonly NodeTraits[], Partial<WavePolicy>, HoldReason | null]>([
    ["holds all before the canary's proof", nodes(1), [], {}, "unproved"],
    ["holds all before both have it, where two go at once", nodes(1), nodes(1), { concurrent: true }, "unproved"],
    ["of another kind holds all while one kind has it", [db("z")], nodes(9), {}, "unproved"],
    ["of the same kind holds itself alone", nodes(1), nodes(9), {}, null],
    ["of any kind holds itself alone once two kinds have it", [db("z")], [...nodes(4), db("y")], {}, null],
    ["is one where even one is more than the share", nodes(1), nodes(1), {}, null],
    ["more than failure_threshold allows holds all", nodes(3), nodes(9), {}, "threshold"],
    ["at the threshold does not", nodes(2), nodes(8), {}, null],
    [
      "more than a threshold of 0 allows holds all from the second on",
      nodes(2),
      nodes(90),
      { failureThreshold: 0 },
      "threshold",
    ],
  ])("with the waves strategy, a failure %s", (_what, failed, proved, policy, expected) => {
    expect(holds(failed, proved, { ...PLAIN, ...policy })).toBe(expected);
  });

  it("with the safe strategy, failures halt it only until one node has succeeded", () => {
    expect(strategy("safe").holds(nodes(5), nodes(1), PLAIN)).toBeNull();
    expect(strategy("safe").holds(nodes(5), [], PLAIN)).toBe("unproved");
  });
});

const candidate = (name: string): fc.Arbitrary<WaveCandidate> =>
  fc
    .record({
      class: fc.constantFrom("web", "db", "desktop"),
      os: fc.constantFrom("linux", "macos"),
      unavailable: fc.boolean(),
      halfway: fc.boolean(),
      unfit: fc.boolean(),
      observedAt: fc.constantFrom(null, "2026-11-29T06:00:00Z"),
      missedLastContact: fc.boolean(),
    })
    .map((facts) => node(name, facts));

/** Generates candidates of which at least one is available. */
const fleet = fc
  .uniqueArray(fc.stringMatching(/^[a-z]{1,3}$/), { minLength: 1, maxLength: 12 })
  .chain((names) => fc.tuple(...names.map(candidate)))
  .filter((all) => all.some(({ unavailable }) => !unavailable));
const policy = fc.record({
  canary: fc.option(fc.stringMatching(/^[a-z]{1,3}$/), { nil: null }),
  concurrent: fc.boolean(),
  failureThreshold: fc.constant(0.2),
});
const proved = fc.constantFrom<readonly NodeTraits[]>([], [node("1")], [node("1"), db("2")]);

// rollout-model/4.wave-other-mandatory
it("under any policy, the bulk of the nodes follows only after a canary of a second class or OS", async () => {
  await fc.assert(
    fc.property(fleet, policy, (all, wanted) => {
      const candidates = all.map((one) => ({ ...one, unavailable: false, missedLastContact: false, unfit: false }));
      const kinds = (names: readonly string[]) =>
        new Set(candidates.flatMap((one) => (names.includes(one.node) ? [`${one.class} ${one.os}`] : []))).size;
      const list = wavesOf(candidates, wanted).waves;
      expect(list[0]?.length).toBeLessThanOrEqual(wanted.concurrent ? 2 : 1);
      for (const [index, wave] of list.entries()) {
        if (index === 0 || wave.length === 1) continue;
        expect(kinds(list.slice(0, index).flat())).toBeGreaterThanOrEqual(Math.min(2, kinds(list.flat())));
      }
    }),
  );
});

// upgrade-rollout/16.rolling-threshold
it("the rolling strategy continues while failures stay within failure_threshold", () => {
  const rolling = strategy("rolling");
  const of = (failed: number, proved: number) => {
    const some = (count: number) => Array.from({ length: count }, (_, index) => node(String(index)));
    return rolling.holds(some(failed), some(proved), { ...PLAIN, failureThreshold: 0.25 });
  };
  expect([of(1, 3), of(2, 2), of(1, 2)]).toEqual([null, "threshold", "threshold"]);
});

describe.each(STRATEGIES.map((one) => [one.name, one] as const))("the %s strategy on random fleets", (_name, one) => {
  // rollout-model/4.wave-rest
  it("puts each available node in exactly one wave, whatever the input order", async () => {
    await fc.assert(
      fc.property(fleet, policy, proved, fc.gen(), (candidates, wanted, done, gen) => {
        const input = { policy: wanted, proved: done, others: [] };
        const planned = one.waves({ ...input, candidates });
        const able = candidates.filter(({ unavailable }) => !unavailable).map((each) => each.node);
        expect([...planned.waves.flat()].sort()).toEqual(able.sort());
        expect(planned.waves.every((wave) => wave.length > 0)).toBe(true);
        const shuffled = gen(fc.shuffledSubarray, candidates, { minLength: candidates.length });
        expect(one.waves({ ...input, candidates: shuffled })).toEqual(planned);
      }),
    );
  });
});
