import { expect, it, onTestFinished, vi } from "vitest";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { nodeSchema } from "../../../../src/desired/schema/node.ts";
import type { DesiredFiles } from "../../../../src/ports/desired-files.ts";
import { gitFleet } from "../../../support/desired/git-fleet.ts";
import { FLEET, node } from "../../../support/desired/text-files.ts";

const text = (files: DesiredFiles | undefined, path: string) =>
  Buffer.from(files?.read(path)?.bytes() ?? []).toString();

it("a fleet file that is identical in the working tree and several commits is validated only once", async () => {
  const fleet = gitFleet();
  const path = (name: string) => `roster/nodes/${name}.yaml`;
  const names = ["a", "b", "c"];
  const nodes = Object.fromEntries(names.map((name) => [path(name), node(name)]));
  fleet.commit({ "roster/fleet.yaml": FLEET, ...nodes });
  fleet.commit({ [path("a")]: node("a", "port: 2222\n") });
  const repository = gitRepository(fleet.root);
  const tree = await repository.workingTree();
  const checks = vi.spyOn(nodeSchema, "safeParse");
  onTestFinished(() => checks.mockRestore());
  expect(loadDesired(tree).state?.nodes).toHaveLength(3);
  expect(checks).toHaveBeenCalledTimes(3);
  expect((await repository.status(tree)).dirty).toEqual([]);
  for (const ref of ["HEAD", "HEAD~1"]) {
    const files = await repository.at(ref);
    expect(names.map((name) => files?.read(path(name)) === tree.read(path(name)))).toEqual([
      ref === "HEAD",
      true,
      true,
    ]);
    if (files !== undefined) expect(loadDesired(files).state?.nodes[0]?.port).toBe(ref === "HEAD" ? 2222 : 22);
  }
  expect(checks).toHaveBeenCalledTimes(4);
});

it("a commit's fleet files are unaffected by later edits to the working tree", async () => {
  const fleet = gitFleet();
  fleet.commit({ "roster/fleet.yaml": "a", "roster/known_hosts": "b" });
  const repository = gitRepository(fleet.root);
  const tree = await repository.workingTree();
  expect(text(tree, "roster/fleet.yaml")).toBe("a");
  fleet.write({ "roster/fleet.yaml": "changed", "roster/known_hosts": null });
  const commit = await repository.at("HEAD");
  expect([text(commit, "roster/fleet.yaml"), text(commit, "roster/known_hosts")]).toEqual(["a", "b"]);
  expect((await repository.status()).dirty).toEqual(["roster/fleet.yaml", "roster/known_hosts"]);
});
