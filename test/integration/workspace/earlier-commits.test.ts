import { join } from "node:path";
import { expect, it } from "vitest";
import { gitRepository } from "../../../src/adapters/git/git-repository.ts";
import { createAncestorReader } from "../../../src/workspace/earlier-commits.ts";
import { gitFleet, temporaryDirectory } from "../../support/desired/git-fleet.ts";
import { node } from "../../support/desired/text-files.ts";
import { gitIn } from "../../support/git-remote/git-in.ts";

const version = (number) => ({
  "roster/fleet.yaml": `version: 3\ncounters: written\nsignatures: "off"\ngeneration: ${number}\n`,
  "roster/nodes/a.yaml": node("a", "roles: [web]\n"),
  "host-roles/web.yaml": `role: web\nversion: ${number}\ndescription: Site.\nresources: [{ type: directory, path: /srv/v${number} }]\n`,
});

/** Returns a clone of depth 1, the commit before it, and a commit of a branch that was never merged. */
function shallowClone() {
  const fleet = gitFleet();
  const earlier = fleet.commit(version(1));
  fleet.git("switch", "--quiet", "-c", "topic");
  const unmerged = fleet.commit(version(3));
  fleet.git("switch", "--quiet", "main");
  const head = fleet.commit(version(2));
  const root = join(temporaryDirectory(), "clone");
  gitIn(fleet.root, "clone", "--quiet", "--depth=1", "--no-single-branch", `file://${fleet.root}`, root);
  return { root, head, earlier, unmerged };
}

async function versionAt({ root, head }, commit) {
  const repository = gitRepository(root);
  const main = { commit: head, files: await repository.workingTree() };
  const state = await createAncestorReader(repository, main, null, new Date()).load(commit, "role:web");
  return state?.roles.get("web")?.version ?? null;
}

it("a shallow clone fetches the commit that a waiting node was verified with, and still reads only main", async () => {
  const clone = shallowClone();
  expect([await versionAt(clone, clone.earlier), await versionAt(clone, clone.unmerged)]).toEqual([1, null]);
});

it("a shallow clone that cannot fetch has no earlier version", async () => {
  const clone = shallowClone();
  gitIn(clone.root, "remote", "set-url", "origin", join(clone.root, "gone"));
  expect(await versionAt(clone, clone.earlier)).toBeNull();
});
