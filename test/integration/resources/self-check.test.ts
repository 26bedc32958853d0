import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { CHECK_SCRIPT } from "../../../src/resources/self-check/node-directory.ts";
import { LINUX, needs } from "../../support/needs.ts";

needs(LINUX);

const SERVICE = "service role:web - - - app.service\n";

const SYSTEMCTL = `#!/bin/sh
[ "$1" != show ] || exec cat shown
head -n 1 states; sed -i 1d states
`;

/** Runs the script in a directory of its own. `systemctl` gives the next of `states` each time that it is asked. */
function selfCheck(files: Readonly<Record<string, string>>, states: readonly string[]): string {
  const root = mkdtempSync(join(tmpdir(), "rollcall-self-check-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [home, metrics] = [join(root, "self-check"), join(root, "metrics/rollcall.prom")];
  mkdirSync(home);
  writeFileSync(join(home, "check"), CHECK_SCRIPT);
  const all = { contact: "1700000000\n", "metrics-file": `${metrics}\n`, states: `${states.join("\n")}\n`, ...files };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(home, name), text);
  writeFileSync(join(root, "systemctl"), SYSTEMCTL, { mode: 0o755 });
  const env = { PATH: `${root}:${process.env.PATH}` };
  return execFileSync("sh", [join(home, "check"), "0"], { env, encoding: "utf8" }) + readFileSync(metrics, "utf8");
}

it.each([
  ["restarts", ["activating", "active"], 0],
  ["keeps crashing", ["activating", "activating", "active"], 1],
  ["is stopped", ["inactive", "active"], 1],
])("a self-check counts the differences of a service that %s", (_how, states, count) => {
  expect(selfCheck({ list: SERVICE }, states)).toContain(`\nrollcall_self_check_differences ${count}\n`);
});

it.each([
  ["success", 0],
  ["exit-code", 1],
])("a self-check judges a service that pauses after a run with the result %s", (result, count) => {
  const times = "ExecMainStartTimestampMonotonic=1000000\nExecMainExitTimestampMonotonic=61000000";
  const shown = `ActiveState=activating\nSubState=auto-restart\nResult=${result}\nNRestarts=0\n${times}\n`;
  const output = selfCheck({ list: SERVICE, shown }, ["activating", "activating"]);
  expect(output).toContain(`\nrollcall_self_check_differences ${count}\n`);
});

it("a self-check whose files a power cut has emptied does not pass", () => {
  const output = selfCheck({ list: "", contact: "", checked: "1700000000\n", differences: "" }, []);
  expect(output).toMatch(/^not checked.*\nrollcall_last_contact_timestamp_seconds 0\n$/s);
});
