import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { MAIN } from "../fleet/command-line.ts";
import { type GitFleet, gitFleet } from "../support/desired/git-fleet.ts";
import { node } from "../support/desired/text-files.ts";
import { pushedCommits } from "../support/git-remote/pushed-commits.ts";

const COMMITS = 10_000;
const ROLES = Array.from({ length: 20 }, (_, index) => `role-${index}`);
const RUNS = 9;

const role = (name: string, value: number) =>
  `role: ${name}\nversion: 1\ndescription: Test.\nresources:\n  - { type: file, path: /etc/${name}, content: "${value}" }\n`;

/** Every commit changes the manifest of one role, which is the most expensive kind of commit to count. */
function longHistory(counters: string): GitFleet {
  const fleet = gitFleet();
  const first = {
    "roster/fleet.yaml": `version: 3\ncounters: ${counters}\ngeneration: 1\n`,
    "roster/nodes/a.yaml": node("a", `roles: [${ROLES.join()}]\n`),
    ...Object.fromEntries(ROLES.map((name) => [`host-roles/${name}.yaml`, role(name, 0)])),
  };
  const commits = Array.from({ length: COMMITS }, (_, index) => {
    const name = ROLES[index % ROLES.length] ?? "";
    const files = index === 0 ? first : { [`host-roles/${name}.yaml`]: role(name, index) };
    return { ref: "refs/heads/main", message: "change", parents: [], files };
  });
  pushedCommits(fleet.root, commits);
  fleet.git("repack", "-adfq");
  fleet.git("reset", "--quiet", "--hard");
  return fleet;
}

function timePlan({ root }: GitFleet, generation: number): number {
  const start = performance.now();
  const output = execFileSync(process.execPath, [MAIN, "-C", root, "plan"], { encoding: "utf8" });
  expect(output).toContain(`generation ${generation},`);
  return performance.now() - start;
}

test(`time that derived counters add to plan with ${COMMITS} commits`, { timeout: 900_000 }, () => {
  const [written, derived] = [longHistory("written"), longHistory("derived")];
  const times = Array.from({ length: RUNS }, () => {
    rmSync(join(derived.root, ".git/rollcall"), { recursive: true, force: true });
    return { written: timePlan(written, 1), first: timePlan(derived, COMMITS), later: timePlan(derived, COMMITS) };
  });
  for (const name of ["written", "first", "later"] as const) {
    const median = times.map((one) => one[name]).toSorted((a, b) => a - b)[Math.floor(RUNS / 2)];
    console.log(`${name}: ${median?.toFixed(0)} ms`);
  }
});
