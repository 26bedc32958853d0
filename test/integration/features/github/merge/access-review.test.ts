import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { readPlanMark } from "../../../../../src/features/plans/comment/plan-mark.ts";
import { closeServers } from "../../../../support/github/forge-fixture.ts";
import { fleet, MergeTrial, node, role, site } from "./merge-trial.ts";

closeServers();

const directory = mkdtempSync(join(tmpdir(), "rollcall-access-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const ANN = "ann ALL=(ALL) ALL\n";
const BOB = "bob ALL=(ALL) ALL\n";
const EVE = "eve ALL=(ALL) NOPASSWD: ALL\n";
const change = (number, rules, text = "one\n") => ({
  "roster/fleet.yaml": fleet(number),
  "host-roles/web.yaml": role(number, [site(text), { type: "file", path: "/etc/sudoers", content: rules }]),
});
let kept = null;

async function settled() {
  kept ??= MergeTrial.of(["web-01"], { ...change(1, ANN), "roster/nodes/web-01.yaml": node("web-01") }).then(
    async (world) => {
      expect((await world.reconcile()).result.exitCode).toBe(0);
      return world.keptIn(directory);
    },
  );
  return MergeTrial.from(await kept);
}

const rulesOn = (world) =>
  new TextDecoder().decode(world.nodes.get("web-01").files.get("/etc/sudoers").content.bytes());

it.each([
  ["is pushed to main", (world) => world.commit(change(2, ANN + EVE), "push")],
  [
    "is added to a pull request after its plan",
    (world) => {
      const number = world.proposed(change(2, ANN + BOB));
      world.pushedTo(number, change(2, ANN + EVE));
      world.merge(number);
    },
  ],
  [
    "is pushed before a reviewed change of the same file",
    (world) => {
      world.commit(change(2, ANN + EVE), "push");
      world.merge(world.proposed(change(3, ANN + EVE + BOB)));
    },
  ],
])("stops the merge run for a sudoers rule that %s", async (_how, act) => {
  const world = await settled();
  act(world);
  const { result, text } = await world.reconcile();
  expect(result).toMatchObject({ exitCode: 2, document: { error: { code: "escalation" } } });
  expect(text.replace(/\s+/g, " ")).toContain(EVE.trim());
  expect(rulesOn(world)).toBe(ANN);
});

it("applies an unreviewed commit that leaves the rules as they are", async () => {
  const world = await settled();
  world.commit(change(2, ANN, "two\n"), "push");
  expect((await world.reconcile()).result.exitCode).toBe(0);
  expect(world.site("web-01")).toBe("two\n");
});

it("applies a rule whose plan was stored by release 0.2.0, which did not list it as a trust change", async () => {
  const world = await settled();
  const number = world.proposed(change(2, ANN + EVE));
  const check = world.api.world.checks.at(-1);
  const { base, head, merge, observed } = readPlanMark(check.summary);
  check.summary = [
    "<!-- rollcall:plan -->",
    `<!-- v=1 base=${base} head=${head} merge=${merge} observed=${observed} digest=${"5".repeat(64)} -->`,
    "What this plan was made from. The merge run compares what it would do with it, and stops when it would do more.",
  ].join("\n");
  world.merge(number);
  expect((await world.reconcile()).result).toMatchObject({ exitCode: 0, document: { review: { kind: "reviewed" } } });
  expect(rulesOn(world)).toBe(ANN + EVE);
});
