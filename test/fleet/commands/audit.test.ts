import { afterAll, beforeAll, expect, test } from "vitest";
import { FleetRepository } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { compareSnapshots, snapshot } from "../snapshot.ts";

/** Read-only commands must leave real nodes and all refs except `observed-live` unchanged. */
const ROLE = `role: site
version: 1
description: Test.
resources:
  - type: file
    path: /etc/site
    content: "one\\n"
`;
let fleet: Fleet;
let repository: FleetRepository;

beforeAll(async () => {
  fleet = await startFleet({ id: "audit", nodes: 2 });
  repository = new FleetRepository(fleet);
  repository.writeFleet({ site: ROLE });
  repository.commit();
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

function refs(): readonly string[] {
  return repository.git("for-each-ref", "--format=%(refname) %(objectname)").trim().split("\n");
}

const withoutLive = (lines: readonly string[]) => lines.filter((line) => !line.includes("observed-live"));
const state = () => repository.git("status", "--porcelain") + repository.git("rev-parse", "HEAD");

async function quietly(...words: string[]) {
  const before = await Promise.all(fleet.nodes.map((node) => snapshot(node)));
  const [refsBefore, stateBefore] = [refs(), state()];
  const ran = await repository.rollcall(...words);
  const after = await Promise.all(fleet.nodes.map((node) => snapshot(node)));
  for (const [index, seen] of before.entries()) expect(compareSnapshots(seen, after[index] ?? new Map())).toEqual([]);
  expect(state()).toBe(stateBefore);
  return { ...ran, refsBefore, refsAfter: refs() };
}

const [first, second] = [() => fleet.nodes[0] as FleetNode, () => fleet.nodes[1] as FleetNode];

// host-state/3.read-only, host-state/4.dry-run-acts-not
test("apply --dry-run on a new fleet changes no node and creates no git ref", async () => {
  const before = await quietly("apply", "--dry-run");
  expect([before.code, before.refsAfter]).toEqual([1, before.refsBefore]);
  expect(before.refsAfter).toHaveLength(1);
});

// rollout-model/7.apply-0-already
test("apply converges all nodes, creates the observed branches and leaves the working tree unchanged", async () => {
  const before = state();
  const apply = await repository.rollcall("apply", "--json");
  expect([apply.code, apply.stderr]).toEqual([0, expect.any(String)]);
  const { outcomes, units, held } = JSON.parse(apply.stdout);
  expect(outcomes.map(({ outcome }: { outcome: string }) => outcome)).toEqual(["converged", "converged"]);
  expect([units, held]).toMatchObject([[{ unit: "role:site", state: "completed", applied: 2 }], []]);
  expect(refs().map((line) => line.split(" ")[0])).toEqual(
    expect.arrayContaining(["refs/heads/observed", "refs/heads/observed-live", "refs/heads/observed-lock"]),
  );
  expect(state()).toBe(before);
  const dry = await quietly("apply", "--dry-run");
  expect([dry.code, dry.refsAfter]).toEqual([0, dry.refsBefore]);
  const again = await repository.rollcall("apply");
  expect([again.code, again.stdout]).toEqual([0, expect.stringContaining("2 converged")]);
});

// rollout-model/7.audit-0, rollout-model/7.audit-1
test("a clean audit updates only observed-live, and drift goes into the history that --at reads", async () => {
  const green = await quietly("audit");
  expect([green.code, green.stdout]).toEqual([0, expect.stringContaining("2 as declared")]);
  expect(withoutLive(green.refsAfter)).toEqual(withoutLive(green.refsBefore));
  expect(green.refsAfter).not.toEqual(green.refsBefore);
  await second().exec("echo by-hand >/etc/site");
  const drift = await quietly("audit", "--json");
  expect(drift.code).toBe(1);
  expect(JSON.parse(drift.stdout)).toMatchObject({
    corrective: [{ node: second().name, unit: "role:site", item: { resource: { id: "file:/etc/site" } } }],
    intentional: [],
    recorded: { ok: true },
  });
  const live = repository.git("cat-file", "-p", "observed-live:heartbeats.json");
  expect(JSON.parse(live).nodes[second().name]).toMatchObject({ outcome: "drift", failing_since: null });
  expect(repository.git("rev-list", "--count", "observed-live").trim()).toBe("1");
  const then = repository.git("log", "-1", "--format=%cI", "observed").trim();
  const history = await repository.rollcall("history", second().name);
  expect(history.stdout).toContain("found changed on the node: file:/etc/site");
  const shown = async (...at: string[]) => (await repository.rollcall("node", "show", second().name, ...at)).stdout;
  expect(await shown()).toContain("changed on the node");
  // Git timestamps have whole seconds, so the next commit must fall in a later second.
  await expect.poll(() => Date.now(), { timeout: 60_000 }).toBeGreaterThanOrEqual(Date.parse(then) + 1000);
  expect((await repository.rollcall("apply", second().name)).code).toBe(0);
  expect((await repository.rollcall("audit")).code).toBe(0);
  expect([await shown("--at", then), await shown()]).toEqual([
    expect.stringContaining("changed on the node"),
    expect.not.stringContaining("changed on the node"),
  ]);
});

test("audit lists a node marked down, probes it only once that is committed, and reports its return", async () => {
  const down = [
    "node",
    "down",
    second().name,
    "--reason",
    "psu",
    "--recheck",
    "tcp:7",
    "--by",
    "me",
    "--generation",
    "1",
  ];
  expect((await repository.rollcall(...down)).code).toBe(0);
  expect((await repository.rollcall("audit")).stdout).toContain("not tested: uncommitted changes");
  repository.commit();
  const listed = await repository.rollcall("audit");
  expect([listed.code, listed.stdout]).toEqual([0, expect.stringMatching(/marked down[\s\S]*port 7: /)]);
  const apply = await repository.rollcall("apply");
  expect([apply.code, apply.stdout]).toEqual([0, expect.stringContaining('marked down: "psu"')]);
  const up = ["node", "down", second().name, "--reason", "psu", "--by", "me", "--generation", "2"];
  expect((await repository.rollcall(...up)).code).toBe(0);
  repository.commit();
  const back = await repository.rollcall("audit");
  expect([back.code, back.stdout]).toEqual([0, expect.stringContaining(`rollcall node up ${second().name}`)]);
  expect((await repository.rollcall("node", "up", second().name, "--generation", "3")).code).toBe(0);
  repository.commit();
});

test("an unapplied role version is not drift, and apply refuses a later wave until the canary is done", async () => {
  repository.write({ "host-roles/site.yaml": ROLE.replace("version: 1", "version: 2").replace("one", "two") });
  expect((await repository.rollcall("generation", "bump")).code).toBe(0);
  repository.commit();
  const audit = await repository.rollcall("audit", "--json");
  expect([audit.code, JSON.parse(audit.stdout).corrective]).toEqual([0, []]);
  expect(JSON.parse(audit.stdout).intentional).toHaveLength(2);
  const early = await repository.rollcall("apply", second().name, "--json");
  const refusal = JSON.parse(early.stdout);
  const canary = refusal.error.hint.replace("rollcall apply ", "");
  const [node, other] = canary === first().name ? [first(), second()] : [second(), first()];
  expect([early.code, refusal.error.code, canary]).toEqual([2, "wave", first().name]);
  expect((await repository.rollcall("apply", node.name)).code).toBe(0);
  expect((await repository.rollcall("apply", other.name)).code).toBe(0);
  expect((await repository.rollcall("audit")).stdout).toContain("2 as declared");
  const revert = await repository.rollcall("revert", "role:site", "--generation", "5", "--json");
  expect([revert.code, JSON.parse(revert.stdout).changed]).toEqual([0, ["roster/fleet.yaml", "host-roles/site.yaml"]]);
  expect(repository.git("diff", "--", "host-roles/site.yaml")).toMatch(/\+version: 3[\s\S]*\+ *content: "one/);
});

test("an edit that is ignored, in an observed role or in a create_only file is no drift, and is not healed", async () => {
  const more = `  - { type: file, path: /etc/seeded, content: seed, create_only: true }
  - { type: file, path: /etc/healed, content: declared }
  - { type: file, path: /etc/systemd/system/site.service, content: "[Service]\\nExecStart=/bin/sleep infinity\\n" }
  - { type: systemd_unit, name: site.service, state: started, restart_on: ["file:/etc/site"] }
rollout: { health_wait: 100ms }
`;
  const ignore = `{ host: ${first().name}, resource: "file:/etc/site", reason: a notice, until: 2999-01-31 }`;
  repository.write({
    "host-roles/site.yaml": ROLE.replace("version: 1", "version: 3") + more,
    "host-roles/seen.yaml": `${ROLE.replaceAll("site", "seen")}mode: observe\n`,
    "roster/fleet.yaml": `${repository.read("roster/fleet.yaml")}drift: { heal: true, ignore: [${ignore}] }\n`,
  });
  const run = async (code: number, ...words: string[]) =>
    expect(await repository.rollcall(...words)).toMatchObject({ code });
  await run(0, "node", "set", first().name, "roles+=seen");
  repository.commit();
  await run(0, "reconcile");
  await first().exec("echo edited | tee /etc/site /etc/seeded /etc/seen");
  await run(0, "audit");
  await first().exec("echo edited >/etc/healed");
  await run(1, "audit");
  await run(0, "reconcile");
  const contents = async () => (await first().exec("cd /etc; cat site seeded seen healed")).stdout.split("\n", 4);
  expect(await contents()).toEqual(["edited", "edited", "edited", "edited"]);
  expect((await repository.rollcall("board")).stdout).toMatch(/also\s+resets\s+the\s+ignored\s+file:\/etc\/site/);

  repository.write({ "roster/fleet.yaml": repository.read("roster/fleet.yaml").replace("2999", "2020") });
  await run(0, "generation", "bump");
  repository.commit();
  await run(0, "reconcile");
  expect(await contents()).toEqual(["one", "edited", "edited", "declared"]);
});
