import { createHash } from "node:crypto";
import { chmodSync, readFileSync, renameSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { gitRepository } from "../../../src/adapters/git/git-repository.ts";
import { KeptCommit } from "../../../src/adapters/git/kept-commit.ts";
import { checkedFiles } from "../../../src/desired/checked-files.ts";
import { changedPaths } from "../../../src/desired/generation-fence.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { fleetSchema } from "../../../src/desired/schema/fleet.ts";
import { nodeSchema } from "../../../src/desired/schema/node.ts";
import { roleSchema } from "../../../src/desired/schema/role.ts";
import { gitFleet } from "../../desired/git-fleet.ts";
import { FLEET, node, role } from "../../desired/text-files.ts";

const SHIPS = role("web", "", "\n  - { type: file, path: /etc/web, source: conf }");
const FILES = {
  "roster/fleet.yaml": FLEET,
  "roster/nodes/a.yaml": node("a", "roles: [web]\nlabels: { rack: '1' }\n"),
  "roster/nodes/b.yaml": node("b"),
  "host-roles/web.yaml": SHIPS,
  "host-roles/web/files/conf": "one\n",
};

/** What a run by itself finds, and how many files it checked; `build`: null: it acts, and reads all. */
async function run(root: string, build: string | null = "1") {
  const kept = new KeptCommit(root, checkedFiles);
  const repository = gitRepository(root, kept);
  const main = (await repository.main())?.commit ?? "";
  if (build !== null) kept.open(build, main);
  const schemas = [nodeSchema, roleSchema, fleetSchema].map((schema) => vi.spyOn(schema, "safeParse"));
  onTestFinished(() => void vi.restoreAllMocks());
  const tree = await repository.workingTree();
  const { state, diagnostics } = loadDesired(tree);
  const { dirty } = await repository.standing(tree);
  const changed = changedPaths((await repository.at(main)) ?? tree, tree);
  const checked = schemas.map((schema) => schema.mock.calls.length);
  vi.restoreAllMocks();
  kept.save();
  return { state, codes: diagnostics.map(({ code }) => code), dirty, changed, checked };
}

const ALL = [2, 1, 1];
/** `fleet.yaml`, which says whom to trust, is read each time. */
const NONE = [0, 0, 1];

function fleetWith(files: Readonly<Record<string, string>>) {
  const fleet = gitFleet();
  fleet.commit(files);
  return { ...fleet, file: join(fleet.root, ".git/rollcall-checked") };
}

it("a file is checked again when it has changed, and not before", async () => {
  const fleet = fleetWith(FILES);
  const first = await run(fleet.root);
  expect([first.checked, first.codes]).toEqual([ALL, []]);
  const second = await run(fleet.root);
  expect(second.checked).toEqual(NONE);
  expect(second.state).toStrictEqual(first.state);
  fleet.write({ "roster/nodes/b.yaml": node("b", "port: 2222\n"), "host-roles/web/files/conf": "two\n" });
  const third = await run(fleet.root);
  expect([third.checked, third.dirty]).toEqual([
    [1, 0, 1],
    ["host-roles/web/files/conf", "roster/nodes/b.yaml"],
  ]);
  expect(third.state?.nodes[1]?.port).toBe(2222);
  expect(third.state?.roles.get("web")?.digest).not.toBe(first.state?.roles.get("web")?.digest);
  // Of what was touched and says the same only the bytes are read, by git.
  fleet.commit();
  await run(fleet.root);
  fleet.write({ "roster/nodes/a.yaml": FILES["roster/nodes/a.yaml"] });
  expect((await run(fleet.root)).checked).toEqual(NONE);
});

it("a file that changes within the same moment and keeps its size is seen to have changed", async () => {
  const fleet = fleetWith({ "roster/fleet.yaml": FLEET, "roster/nodes/a.yaml": node("a", "port: 2001\n") });
  await run(fleet.root);
  fleet.write({ "roster/nodes/a.yaml": node("a", "port: 2002\n") });
  expect((await run(fleet.root)).state?.nodes[0]?.port).toBe(2002);
});

it("whatever git is told to look away from, and each state that it is brought to, is found as by reading all", async () => {
  const fleet = fleetWith(FILES);
  const [a, b, c] = ["a", "b", "c"].map((name) => `roster/nodes/${name}.yaml`) as [string, string, string];
  await run(fleet.root);
  const steps: Readonly<Record<string, () => unknown>> = {
    "assumed to be unchanged": () => {
      fleet.git("update-index", "--assume-unchanged", a);
      fleet.write({ [a]: node("a", "port: 2001\n") });
    },
    "ignored and new": () => {
      fleet.write({ ".gitignore": "c.yaml\n", [c]: node("c") });
    },
    "staged, and then taken back here": () => {
      fleet.write({ [b]: node("b", "port: 2002\n") });
      fleet.git("add", b);
      fleet.write({ [b]: FILES["roster/nodes/b.yaml"] });
    },
    committed: () => fleet.commit({ [b]: node("b", "port: 2003\n") }),
    deleted: () => fleet.write({ [b]: null }),
    "in a folder that is a link": () => {
      renameSync(join(fleet.root, "roster/nodes"), join(fleet.root, "away"));
      symlinkSync("../away", join(fleet.root, "roster/nodes"));
    },
    "back in their folder": () => {
      rmSync(join(fleet.root, "roster/nodes"));
      renameSync(join(fleet.root, "away"), join(fleet.root, "roster/nodes"));
    },
    "a link": () => symlinkSync("a.yaml", join(fleet.root, b)),
    "a link in a commit": () => fleet.commit(),
    "with a filter": () => fleet.write({ ".gitattributes": "*.yaml filter=lfs\n" }),
  };
  for (const [what, step] of Object.entries(steps)) {
    step();
    const { checked: _few, ...found } = await run(fleet.root);
    const { checked: _all, ...whole } = await run(fleet.root, null);
    expect([what, found]).toStrictEqual([what, whole]);
  }
});

it("what is damaged, of another program, or open to others counts for nothing and is written anew", async () => {
  const fleet = fleetWith(FILES);
  await run(fleet.root);
  const whole = readFileSync(fleet.file, "utf8");
  const damage: Readonly<Record<string, () => unknown>> = {
    torn: () => writeFileSync(fleet.file, whole.slice(0, -40)),
    changed: () => writeFileSync(fleet.file, whole.replace('"class":"server"', '"class":"severe"')),
    empty: () => writeFileSync(fleet.file, ""),
    "of others": () => chmodSync(fleet.file, 0o666),
  };
  for (const [what, harm] of Object.entries(damage)) {
    harm();
    expect([what, (await run(fleet.root)).checked]).toEqual([what, ALL]);
    expect([what, (await run(fleet.root)).checked]).toEqual([what, NONE]);
    expect(statSync(fleet.file).mode & 0o777).toBe(0o600);
  }
  expect((await run(fleet.root, "2")).checked).toEqual(ALL);
  expect((await run(fleet.root, "2")).checked).toEqual(NONE);
});

it("a file with a finding is never kept, and who acts does not believe what was kept", async () => {
  const fleet = fleetWith(FILES);
  await run(fleet.root);
  fleet.write({ "roster/nodes/b.yaml": `${node("b")}colour: red\n` });
  for (const _ of [1, 2]) expect((await run(fleet.root)).codes).toEqual(["unknown-key"]);
  // A lie, as only somebody could write it who can run programs here anyway.
  fleet.commit();
  await run(fleet.root);
  const [, version = "", text = ""] = readFileSync(fleet.file, "utf8").split("\n");
  const kept = JSON.parse(text);
  const place = kept.others.findIndex(([path]: [string]) => path === "roster/nodes/b.yaml");
  kept.others[place] = ["roster/nodes/b.yaml", nodeSchema.parse({ name: "b", class: "server", address: "b" })];
  const forged = `${version}\n${JSON.stringify(kept)}`;
  writeFileSync(fleet.file, `${createHash("sha256").update(forged).digest("hex")}\n${forged}`);
  expect((await run(fleet.root)).codes).not.toContain("unknown-key");
  expect((await run(fleet.root, null)).codes).toEqual(["unknown-key"]);
});
