import { expect, it } from "vitest";
import { closeServers } from "../../../../support/github/forge-fixture.ts";
import { fleet, MergeTrial, node, role, site } from "./merge-trial.ts";

closeServers();

it("ci reconcile creates GitHub deployments and commit statuses only if fleet.yaml enables them", async () => {
  const trial = await MergeTrial.of(["a"], {
    "roster/fleet.yaml": fleet(1),
    "roster/nodes/a.yaml": node("a"),
    "host-roles/web.yaml": role(1, [site("one")]),
  });
  const { world } = trial.api;
  world.token("first-token", {
    permissions: ["issues:write", "pull_requests:write", "deployments:write", "statuses:write"],
  });
  await trial.reconcile();
  expect([world.statuses, world.deployments]).toEqual([[], []]);

  const github = { deployments: "true", statuses: "true" };
  const sha = trial.commit(
    { "roster/fleet.yaml": fleet(2, { github }), "host-roles/web.yaml": role(2, [site("two")]) },
    "change",
  );
  await trial.reconcile();
  expect(world.statuses).toMatchObject([
    { sha, context: "rollcall", state: "pending" },
    { sha, state: "success" },
  ]);
  expect(world.deployments).toMatchObject([{ sha, environment: "fleet", task: "role:web", state: "success" }]);
});
