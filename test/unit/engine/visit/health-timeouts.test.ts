import { expect, it } from "vitest";
import { file, Staged } from "../run/staged-fleet.ts";

/** Changes a role beside a database that may take five minutes. Returns the exit code, and for how many seconds the check failed. */
async function changeFailing(check: string, forSeconds: number) {
  const fleet = new Staged({ stages: undefined }, { roles: ["db", "web"] });
  const failures: number[] = [];
  fleet.desk.nodes.get("p1").program = ({ nowMs }, run) => {
    const isChanged = fleet.text("p1", "/etc/site") === "second";
    const fails = run.includes(check) && isChanged && nowMs - (failures[0] ?? nowMs) <= forSeconds * 1000;
    if (fails) failures.push(nowMs);
    return { exitCode: Number(fails), output: "" };
  };
  const db = {
    role: "db",
    version: "1",
    description: "A database.",
    health: ["ask-db"],
    rollout: { health_timeout: "5m" },
    resources: [],
  };
  const web = (text: string) =>
    fleet.role([file("/etc/site", text)], { health: ["ask-web"], rollout: { health_timeout: "20s" } });
  await fleet.stage({ ...web("first"), "host-roles/db.yaml": JSON.stringify(db) });
  const { exit } = await fleet.stage(web("second"));
  return [exit, Math.round((failures.at(-1) - failures[0]) / 1000)];
}

it("a changed role's check is given up after its own timeout and the watch", async () => {
  expect(await changeFailing("ask-web", 999)).toEqual([1, 30]);
});

it("the check of its neighbor keeps its longer timeout", async () => {
  expect(await changeFailing("ask-db", 200)).toEqual([0, 200]);
});
