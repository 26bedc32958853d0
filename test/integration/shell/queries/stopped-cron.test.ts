import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { cron } from "../../../../src/resources/cron/cron.ts";

const { probes } = cron.queries({ type: "cron", name: "report", schedule: "@daily", run: "true", user: "root" });
const { script } = probes.find(({ probe }) => probe.name === "stopped-cron").probe;

it.each([
  ["loaded/inactive not-found/inactive", true],
  ["masked/inactive not-found/inactive", true],
  ["bad-setting/inactive not-found/inactive", true],
  ["masked/inactive loaded/active", false],
  ["not-found/inactive not-found/inactive", false],
])("with the units %s, cron counts as stopped: %s", (units, isStopped) => {
  const shown = units.replace(/(\S+)\/(\S+) ?/g, "LoadState=$1\nActiveState=$2\n\n");
  const stubs = `systemctl() { echo '${shown}'; }; rc_answer() { echo "$2"; }`;
  expect(execFileSync("sh", ["-c", `${stubs}\n${script}`], { encoding: "utf8" })).toBe(isStopped ? "stopped\n" : "");
});
