import { chmodSync, statSync } from "node:fs";
import { expect, it } from "vitest";
import { desiredEditor } from "../../../../src/adapters/files/desired-editor.ts";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import { guardedEdit } from "../../../../src/desired/edit/guarded-edit.ts";
import { planCommitRevert } from "../../../../src/features/revert/edit/revert-commit.ts";
import { onlyPaths } from "../../../../src/features/revert/prepare/revert-range.ts";
import { gitFleet } from "../../../support/desired/git-fleet.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";

const [SCRIPT, TWIN] = ["run.sh", "twin.sh"].map((name) => `host-roles/shop/files/${name}`);

function fleetWithScript() {
  const fleet = gitFleet();
  fleet.write({ "roster/fleet.yaml": "a", [SCRIPT]: "same", [TWIN]: "same" });
  chmodSync(`${fleet.root}/${SCRIPT}`, 0o755);
  fleet.commit({});
  return fleet;
}

const bitsOf = (files) => [SCRIPT, TWIN].map((path) => files.read(path).isExecutable ?? false);

it("files with the same content keep their own executable bits, and a changed bit is an uncommitted change", async () => {
  const { root } = fleetWithScript();
  expect(bitsOf(await gitRepository(root).workingTree())).toEqual([true, false]);
  chmodSync(`${root}/${TWIN}`, 0o755);
  const repository = gitRepository(root);
  const tree = await repository.workingTree();
  expect((await repository.status(tree)).dirty).toEqual([TWIN]);
  expect(bitsOf(await repository.at("HEAD"))).toEqual([true, false]);
});

it("where git ignores the modes of files, those of its index count", async () => {
  const { root } = fleetWithScript();
  gitIn(root, "config", "core.fileMode", "false");
  chmodSync(`${root}/${TWIN}`, 0o777);
  chmodSync(`${root}/${SCRIPT}`, 0o644);
  expect(bitsOf(await gitRepository(root).workingTree())).toEqual([true, false]);
});

it("a revert brings a deleted script back as executable", async () => {
  const fleet = fleetWithScript();
  fleet.commit({ [SCRIPT]: null, [TWIN]: null });
  const repository = gitRepository(fleet.root);
  const [before, after] = await Promise.all(["HEAD~1", "HEAD"].map((ref) => repository.at(ref)));
  await desiredEditor(fleet.root).exclusively((now) => ({
    writes: planCommitRevert(before, after, now).writes,
    result: null,
  }));
  expect([SCRIPT, TWIN].map((path) => statSync(`${fleet.root}/${path}`).mode & 0o777)).toEqual([0o755, 0o644]);
});

it("where bits are tracked, a revert undoes chmod in both directions", async () => {
  const fleet = fleetWithScript();
  const role = "role: shop\nversion: 1\ndescription: Shop.\nresources: []\n";
  fleet.commit({
    "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 1\n",
    "host-roles/shop.yaml": role,
  });
  chmodSync(`${fleet.root}/${SCRIPT}`, 0o644);
  chmodSync(`${fleet.root}/${TWIN}`, 0o755);
  fleet.commit({});
  const repository = gitRepository(fleet.root);
  const ends = await Promise.all(["HEAD~1", "HEAD"].map((ref) => repository.at(ref)));
  const [before, after] = ends.map((files) => onlyPaths(files, (path) => path.startsWith("host-roles/")));
  await desiredEditor(fleet.root).exclusively((now, id) => ({
    writes: guardedEdit(now, { generation: null }, () => planCommitRevert(before, after, now), id).writes,
    result: null,
  }));
  expect(bitsOf(await gitRepository(fleet.root).workingTree())).toEqual([true, false]);
});
