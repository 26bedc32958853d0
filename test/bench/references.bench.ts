import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { MAIN } from "../fleet/command-line.ts";
import { gitFleet } from "../support/desired/git-fleet.ts";
import { node, role } from "../support/desired/text-files.ts";
import { pushedCommits } from "../support/git-remote/pushed-commits.ts";

const SIZE = 5000;
const STACKS = Array.from({ length: 10 }, (_, index) => `stack-${index}`);
const RUNS = 5;

/** Every third commit changes a stack, and the others change one of the other files. */
function createRepository(isReferenced: boolean): string {
  const release = (name: string, tag: number) => ({
    [`${isReferenced ? "stacks" : `host-roles/${name}/files`}/${name}/compose.yaml`]: `services: { app: { image: "app:${tag}", restart: always, volumes: ["./data:/data"] } }`,
  });
  const manifest = (name: string) => {
    const source = isReferenced ? `/stacks/${name}, ship: [compose.yaml]` : name;
    return { [`host-roles/${name}.yaml`]: role(name, "", ` [{ type: compose, name: ${name}, source: ${source} }]`) };
  };
  const other = (index: number, text: string) => ({ [`src/${index % 100}/${index}`]: text });

  const first = Object.assign(
    {
      "roster/fleet.yaml": "version: 3\ncounters: derived\ngeneration: 1\n",
      "roster/nodes/a.yaml": node("a", `roles: [${STACKS.join()}]\n`),
    },
    ...STACKS.map((name) => ({ ...manifest(name), ...release(name, 0) })),
    ...Array.from({ length: SIZE }, (_, index) => other(index, "first")),
  );
  const changes = Array.from({ length: SIZE }, (_, index) =>
    index % 3 === 1 ? release(STACKS[index % STACKS.length], index) : other(index, "second"),
  );

  const { root, git } = gitFleet();
  pushedCommits(
    root,
    [first, ...changes].map((files) => ({ ref: "refs/heads/main", message: "change", parents: [], files })),
  );
  git("repack", "-adq");
  git("reset", "--quiet", "--hard");
  return root;
}

/** Returns the CPU seconds of a plan, including those of git. */
function measurePlan(root: string): number {
  const script = 'exec 2>&1; TIMEFORMAT="%U %S"; time "$@"';
  const output = execFileSync("bash", ["-c", script, "-", process.execPath, MAIN, "-C", root, "plan"]).toString();
  expect(output).toContain("generation 1668,");

  const [user, system] = output.trim().split(/\s/).slice(-2).map(Number);
  return user + system;
}

test(`CPU time of plan among ${SIZE} files and commits`, { timeout: 900_000 }, () => {
  const roots = { copies: createRepository(false), references: createRepository(true) };
  const times = new Map<string, number[]>();
  for (let run = 0; run < RUNS; run++)
    for (const [layout, root] of Object.entries(roots)) {
      rmSync(join(root, ".git/rollcall"), { recursive: true, force: true });
      for (const name of [`${layout}, first`, `${layout}, later`])
        times.set(name, [...(times.get(name) ?? []), measurePlan(root)]);
    }

  for (const [name, seconds] of times)
    console.log(`${name}: ${seconds.sort((a, b) => a - b)[Math.floor(RUNS / 2)].toFixed(2)} s`);
});
