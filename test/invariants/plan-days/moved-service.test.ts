import { expect, it } from "vitest";
import { Team } from "../../support/github/team/team.ts";
import { FleetModel } from "./fleet-model.ts";

it.each([
  { move: "with all its files", path: "/var/cache/size", isHeld: false },
  { move: "and leaves a file behind", path: "/var/cache/limit", isHeld: true },
])("after a service has moved $move in staging, the plan of its old role is true", async ({ path, isHeld }) => {
  const model = new FleetModel();
  const team = new Team(model.files);
  team.secrets[`age:password@${model.revision}`] = "password-number-1";
  await team.reconcile({ accept: "the first run" });
  model.stages = "approval";
  team.push(model.files);
  await team.reconcile({ accept: "the test prepares the fleet" });

  const merge = async () => {
    const { files } = model;
    const cache = files["host-roles/cache.yaml"].replace("/var/cache/size", path);
    const number = await team.open({ ...files, "host-roles/cache.yaml": cache });
    await team.check(number);
    const plan = team.plan(number);
    team.merge(number);
    expect(await team.reconcile()).toMatchObject({ exitCode: 0 });
    return { number, plan };
  };
  model.api.isSplit = true;
  const split = await merge();
  model.api.first++;
  const edit = await merge();
  await team.command(edit.number, "/rollcall promote --partial");

  const sentence = "role `api` cannot reach `web-01 web-02` before role `cache`";
  expect(split.plan).not.toContain("Held:");
  expect(edit.plan.includes(sentence), edit.plan).toBe(isHeld);
  expect(team.read("web-01", "/etc/api")).toContain(`first=${isHeld ? 1 : 2}`);
  expect(team.read("web-01", "/var/cache/size")).toBe("size=1\n");

  await team.command(split.number, "/rollcall promote --all");
  expect([team.read("web-02", "/etc/api"), team.read("web-02", path)]).toEqual([
    expect.stringContaining("first=2"),
    "size=1\n",
  ]);
});
