import { join } from "node:path";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { openFleetRepository } from "../../../src/cli/fleet-repository.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { runNodeSet } from "../../../src/features/roster/nodes/node-edit.ts";
import { type GitFleet, gitFleet, temporaryDirectory } from "../../support/desired/git-fleet.ts";
import { node } from "../../support/desired/text-files.ts";
import { gitIn } from "../../support/git-remote/git-in.ts";
import { isDeep } from "../../tiers.ts";

const ROLES = ["web", "db"] as const;
const manifest = (role: string, description: string, version = "") =>
  `role: ${role}\n${version}description: ${description}\nresources:\n  - { type: file, path: /etc/${role}, source: conf }\n`;
const fleetFile = (generation: number) =>
  `version: 3\nfleet: { id: 0123456789abcdef }\ncounters: derived\ngeneration: ${generation}\n`;

/** Each edit takes a number from a small range, so that histories often return to earlier content. */
const EDITS: Record<string, (role: string, value: number) => Record<string, string>> = {
  manifest: (role, value) => ({ [`host-roles/${role}.yaml`]: manifest(role, `Take ${value}.`) }),
  shipped: (role, value) => ({ [`host-roles/${role}/files/conf`]: `${value}\n` }),
  version: (role, value) => ({ [`host-roles/${role}.yaml`]: manifest(role, "Bound.", `version: ${1 + value * 7}\n`) }),
  generation: (_role, value) => ({ "roster/fleet.yaml": fleetFile(1 + value * 9) }),
  node: (_role, value) => ({ "roster/nodes/b.yaml": node("b", `labels: { rack: r${value} }\n`) }),
  readme: (_role, value) => ({ "README.md": `${value}\n` }),
};

const edit = fc.record({
  kind: fc.constantFrom(...Object.keys(EDITS)),
  role: fc.constantFrom(...ROLES),
  value: fc.nat(2),
});
const step = fc.record({
  method: fc.constantFrom("merge", "squash", "rebase", "revert", "push"),
  /** How many commits the branch is behind main, or how old the reverted commit is. */
  age: fc.nat(3),
  edits: fc.array(edit, { minLength: 1, maxLength: 3 }),
});
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

const mainLine = (root: string) => gitIn(root, "rev-list", "--first-parent", "--reverse", "main").split("\n");

function play(fleet: GitFleet, { method, age, edits }: Step): void {
  const git = (...words: string[]) => gitIn(fleet.root, ...words);
  const line = mainLine(fleet.root);
  const older = line[Math.max(0, line.length - 1 - age)] ?? "";
  if (method === "revert") {
    if (older === line[0]) return;
    git("revert", "--no-commit", "--mainline=1", "-Xtheirs", older);
    fleet.commit();
    return;
  }
  if (method !== "push") git("switch", "--quiet", "-C", "topic", older);
  for (const { kind, role, value } of edits) fleet.commit(EDITS[kind]?.(role, value));
  if (method === "rebase") git("rebase", "--quiet", "-Xtheirs", "main");
  git("switch", "--quiet", "main");
  if (method === "rebase") git("merge", "--quiet", "--ff-only", "topic");
  if (method === "merge") git("merge", "--quiet", "--no-ff", "-Xtheirs", "-m", "merge", "topic");
  if (method === "squash") {
    git("merge", "--quiet", "--squash", "-Xtheirs", "topic");
    fleet.commit();
  }
}

async function numbersAt(root: string, commits: readonly string[]) {
  const { repository } = openFleetRepository(root);
  const numbers = new Map<string, Record<string, number | undefined>>();
  for (const commit of commits) {
    const files = await repository.at(commit);
    const state = files && loadDesired(files).state;
    const versions = ROLES.map((role) => [role, state?.roles.get(role)?.version]);
    numbers.set(commit, { generation: state?.fleet.generation, ...Object.fromEntries(versions) });
  }
  return numbers;
}

/** Applies the documented rule to what git itself reports, one commit at a time. */
function expectedNumbers(root: string, commits: readonly string[]) {
  const counters = [
    { name: "generation", key: "generation", paths: ["roster/fleet.yaml", "roster", "host-roles"] },
    ...ROLES.map((name) => ({ name, key: "version", paths: [`host-roles/${name}.yaml`, `host-roles/${name}`] })),
  ];
  const numbers: Record<string, number> = {};
  const contents: Record<string, string> = {};
  return commits.map((commit) => {
    for (const { name, key, paths } of counters) {
      const content = gitIn(root, "ls-tree", "-r", commit, "--", ...paths);
      if (content === contents[name]) continue;
      contents[name] = content;
      const written = new RegExp(`^${key}: (\\d+)`, "m").exec(gitIn(root, "show", `${commit}:${paths[0]}`))?.[1];
      numbers[name] = Math.max((numbers[name] ?? 0) + 1, Number(written ?? 0));
    }
    return { numbers: { ...numbers }, contents: { ...contents } };
  });
}

it("counters rise with every change and agree in all clones, whichever way changes reach main", async () => {
  const property = fc.property(fc.array(step, { minLength: 4, maxLength: 7 }), async (steps) => {
    const fleet = gitFleet();
    fleet.commit({
      "roster/fleet.yaml": fleetFile(1),
      "roster/nodes/a.yaml": node("a", "roles: [web, db]\n"),
      "roster/nodes/b.yaml": node("b"),
      "README.md": "",
      ...Object.assign({}, ...ROLES.flatMap((role) => [EDITS.manifest?.(role, 0), EDITS.shipped?.(role, 0)])),
    });
    for (const one of steps) play(fleet, one);
    const commits = mainLine(fleet.root);
    const found = await numbersAt(fleet.root, commits);
    const expected = expectedNumbers(fleet.root, commits);
    expect([...found.values()]).toEqual(expected.map(({ numbers }) => numbers));

    const contentByNumber = new Map<string, string>();
    for (const [index, { contents }] of expected.entries()) {
      for (const [name, content] of Object.entries(contents)) {
        const [before, now] = [index - 1, index].map((at) => found.get(commits[at] ?? "")?.[name] ?? 0);
        if (content !== expected[index - 1]?.contents[name]) expect(now).toBeGreaterThan(before ?? 0);
        expect(contentByNumber.get(`${name} ${now}`) ?? content).toBe(content);
        contentByNumber.set(`${name} ${now}`, content);
      }
    }

    // This clone has one commit and no other branch, and is asked in the opposite order.
    const clone = join(temporaryDirectory(), "clone");
    gitIn(fleet.root, "clone", "--quiet", "--depth=1", `file://${fleet.root}`, clone);
    expect(await numbersAt(clone, commits.toReversed())).toEqual(found);

    const current = found.get(commits.at(-1) ?? "")?.generation ?? 0;
    const write = async (generation: number, rack: string) =>
      (await runNodeSet(openFleetRepository(clone).editor, { name: "a", words: [`labels.rack=${rack}`], generation }))
        .exitCode;
    expect([await write(current - 1, "x"), await write(current, "y"), await write(current, "z")]).toEqual([2, 0, 2]);
  });
  await fc.assert(property, { numRuns: Number(process.env.ROLLCALL_PROPERTY_RUNS ?? (isDeep ? 12 : 3)) });
});
