import { expect, it } from "vitest";
import { closeServers, trial as startGitHub } from "../../../../support/github/forge-fixture.ts";
import { memoryForge } from "../../../../support/github/team/memory-forge.ts";
import { all, failsOn, shop, node as shopNode, role as shopRole } from "../../../../support/github/team/shop.ts";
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

/** A team whose deployments go through the API. */
async function deployingTeam(settings: object = {}) {
  const { world, forge } = await startGitHub({ permissions: ["deployments:write"] });
  const { setDeployment, setStageDeployment } = forge;
  const github = { deployments: true, allow_comments: ["rollback"] };
  const team = await shop({
    fleet: { github, ...settings },
    world,
    forge: { ...memoryForge(world), setDeployment, setStageDeployment },
  });
  const listed = (name: string): string[] =>
    world.deployments.flatMap(({ environment, task, state, status }) =>
      environment === name && task === "rollcall" ? `${state} ${status}` : [],
    );
  return { team, world, listed };
}

it("each stage shows the pull requests that reached it, a failure, and a rollback as the newest entry", async () => {
  const { team, world, listed } = await deployingTeam();
  const good = await team.land(all(shopRole("api", { limit: "2" }), shopRole("cart", { limit: "2" })));
  expect([listed("staging"), listed("production")]).toEqual([[`success #${good}: role:api, role:cart`], []]);
  await team.land({ "README.md": "A later merge is not the release.\n" });
  await team.command(good, "/rollcall promote");
  expect(world.deployments.findLast(({ environment }) => environment === "production")).toMatchObject({
    sha: team.pull(good).commits[0],
    state: "success",
  });

  const bad = await team.land(shopRole("api", { limit: "3" }));
  await team.command(bad, "/rollcall promote");
  await team.command(bad, '/rollcall rollback --reason "slow"');
  const history = [
    `inactive #${good}: role:api, role:cart`,
    `inactive #${bad}: role:api`,
    `success Rolled back to #${good}: role:api`,
  ];
  expect([listed("staging"), listed("production")]).toEqual([history, history]);

  const broken = await team.land(shopRole("mail", { limit: "2" }), { faults: [failsOn("stg-01")] });
  expect([listed("staging"), listed("production")]).toEqual([[...history, `failure #${broken}: role:mail`], history]);
  expect(world.deployments.filter(({ environment, state }) => environment === "fleet" && state === "inactive")).toEqual(
    [],
  );
});

it("a stage that takes two runs has one deployment, and neither a repair nor a new node of a waiting stage adds one", async () => {
  const { team, listed } = await deployingTeam();
  const number = await team.land(shopRole("api", { limit: "2" }));
  await team.command(number, "/rollcall promote", { faults: [{ node: "web-02", fault: "unreachable" }] });
  expect(listed("production")).toEqual([`in_progress #${number}: role:api`]);
  await team.reconcile();
  await team.land(shopRole("api", { limit: "3" }));
  team.write("web-01", "/etc/api", "edited");
  team.write("web-01", "/etc/cart", "edited");
  await team.command(number, "/rollcall apply web-01");
  await team.land(shopNode("web-03", ["api"]));
  expect([team.read("web-01", "/etc/cart"), team.read("web-03", "/etc/api")]).toEqual([
    "db=db1\nlimit=1\n",
    "db=db1\nlimit=2\n",
  ]);
  expect(listed("production")).toEqual([`success #${number}: role:api`]);
});

it("without stages, only a rollback is added to the environment fleet", async () => {
  const { team, listed } = await deployingTeam({ stages: [] });
  const good = await team.land(shopRole("api", { limit: "2" }));
  await team.command(await team.land(shopRole("api", { limit: "3" })), '/rollcall rollback --reason "slow"');
  expect(listed("fleet")).toEqual([`success Rolled back to #${good}: role:api`]);
});
