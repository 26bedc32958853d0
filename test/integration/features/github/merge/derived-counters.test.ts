import { expect, it } from "vitest";
import { pushedCommits } from "../../../../support/git-remote/pushed-commits.ts";
import { closeServers } from "../../../../support/github/forge-fixture.ts";
import { fleet, MergeTrial, node, role, site } from "./merge-trial.ts";

closeServers();

const FLEET = "roster/fleet.yaml";
const DERIVED = { counters: "derived" };
const web = (content: string, more = {}) => ({ "host-roles/web.yaml": role(1, [site(content)], more) });

async function applied(files = {}): Promise<MergeTrial> {
  const first = { [FLEET]: fleet(1, DERIVED), "roster/nodes/web-01.yaml": node("web-01"), ...web("one"), ...files };
  const world = await MergeTrial.of(["web-01"], first);
  expect((await world.reconcile()).result.exitCode).toBe(0);
  return world;
}

it("a review stays valid when other merges change its numbers, and a revert and its reversal are applied", async () => {
  const world = await applied();
  const pull = world.proposed(web("two"));
  for (const text of ["a", "b"]) world.commit({ "roster/notes": text }, "other");
  await world.reconcile();
  world.merge(pull);
  const { result } = await world.reconcile();
  expect(result).toMatchObject({ exitCode: 0, document: { generation: 4, review: { kind: "reviewed" } } });
  for (const content of ["one", "two"]) {
    world.commit(web(content), "revert");
    expect([(await world.reconcile()).result.exitCode, world.site("web-01")]).toEqual([0, content]);
  }
});

it("a run refuses numbers that a new first-parent line has lowered, until higher ones are written", async () => {
  const world = await applied();
  const start = world.head;
  for (const content of ["two", "three", "four"]) world.commit(web(content), "change");
  await world.reconcile();
  const merge = { ref: "refs/heads/main", message: "pull", parents: [start, world.head], files: web("five") };
  [world.head = ""] = pushedCommits(world.remote.path, [merge]);
  const refusal = async () => (await world.reconcile()).result;
  expect(await refusal()).toMatchObject({ exitCode: 2, document: { error: { code: "stale-generation" } } });
  world.commit({ [FLEET]: fleet(5, DERIVED) }, "bump");
  expect(await refusal()).toMatchObject({ exitCode: 2, document: { error: { code: "role-version" } } });
  world.commit(web("five", { version: "5" }), "bump");
  expect([(await refusal()).exitCode, world.site("web-01")]).toEqual([0, "five"]);
});

it("a run refuses a return to written counters whose generation is not above the derived one", async () => {
  const world = await applied();
  for (const text of ["a", "b"]) world.commit({ "roster/notes": text }, "other");
  await world.reconcile();
  world.commit({ [FLEET]: fleet(3) }, "back");
  expect((await world.reconcile()).result).toMatchObject({
    exitCode: 2,
    document: { error: { code: "stale-generation" } },
  });
  world.commit({ [FLEET]: fleet(4) }, "bump");
  expect((await world.reconcile()).result.exitCode).toBe(0);
});

it("with written counters, a Jinja role of version 2 that was merged without a new version is still applied", async () => {
  const world = await applied({ [FLEET]: fleet(1, { version: "2" }), ...web("one", { syntax: "jinja" }) });
  world.commit(
    { [FLEET]: fleet(2, { version: "2" }), ...web("two", { syntax: "jinja" }) },
    "merged by an earlier release",
  );
  expect([(await world.reconcile()).result.exitCode, world.site("web-01")]).toEqual([0, "two"]);
});
