import { expect, it } from "vitest";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import { contentText } from "../../../../src/model/text-content.ts";
import { gitFleet } from "../../../support/desired/git-fleet.ts";

const KEPT = "host-roles/a/files/conf";
const EDITED = "host-roles/b.yaml";

function openFleet() {
  const fleet = gitFleet();
  fleet.commit({ [KEPT]: "one\n", [EDITED]: "two\n" });
  return { fleet, repository: gitRepository(fleet.root) };
}

it("a commit shares the content objects of the working tree, also before anything has read them", async () => {
  const { repository } = openFleet();
  const tree = await repository.workingTree();
  const commit = await repository.at("HEAD");

  expect(commit.read(KEPT)).toBe(tree.read(KEPT));
});

it("a later listing shares the content objects of unchanged files, and sees an edit of equal size", async () => {
  const { fleet, repository } = openFleet();
  const first = await repository.workingTree();
  for (const path of first.paths) first.read(path).bytes();
  fleet.write({ [EDITED]: "six\n" });
  const second = await repository.workingTree();

  expect(second.read(KEPT)).toBe(first.read(KEPT));
  expect([first, second].map((tree) => contentText(tree.read(EDITED)))).toEqual(["two\n", "six\n"]);
});

it("a commit is read although a file has gone since the working tree was listed", async () => {
  const { fleet, repository } = openFleet();
  await repository.workingTree();
  fleet.write({ [EDITED]: null });

  expect(contentText((await repository.at("HEAD")).read(EDITED))).toBe("two\n");
});
