import { expect, it } from "vitest";
import { file, Staged } from "../run/staged-fleet.ts";

const UNIT_FILE = "[Service]\nExecStart=/bin/app\nExecReload=/bin/true\n";

/** Breaks the file of a running service, and returns the exit code and the seconds for which the canary's check failed. */
async function brokenBy(trigger: string, name: string, rollout = {}) {
  const fleet = new Staged({ stages: undefined });
  const failures: number[] = [];
  fleet.desk.nodes.get("p1").program = (node, run) => {
    const fails = run.includes("probe") && fleet.text("p1", "/etc/site") === "wrong";
    if (fails) failures.push(node.nowMs);
    return { exitCode: Number(fails), output: "" };
  };
  const role = (text: string) =>
    fleet.role(
      [
        file(`/etc/systemd/system/${name}`, UNIT_FILE),
        file("/etc/site", text, { [trigger]: [name] }),
        { type: "systemd_unit", name, state: "started" },
      ],
      { health: ["probe"], rollout },
    );
  await fleet.stage(role("first"));
  const { exit } = await fleet.stage(role("wrong"));
  return [exit, Math.round((failures.at(-1) - failures[0]) / 1000)];
}

it.each<[Parameters<typeof brokenBy>, number]>([
  [["reloads", "nginx.service"], 15],
  [["reloads", "nginx.service", { health_timeout: "30s" }], 40],
  [["reloads", "app.service"], 70],
  [["restarts", "nginx.service"], 70],
])("a check that fails after %j is given up after %i s", async (given, seconds) => {
  expect(await brokenBy(...given)).toEqual([1, seconds]);
});
