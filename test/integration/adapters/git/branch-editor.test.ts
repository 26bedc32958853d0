import { join } from "node:path";
import { expect, it } from "vitest";
import { branchEditor } from "../../../../src/adapters/git/branch-editor.ts";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import { bareRemote, emptyDirectory } from "../../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";

const PERSON = ["-c", "user.name=t", "-c", "user.email=t@example.org"];

it("branchEditor pushes one commit on top of a remote branch, and fails if the branch has moved", async () => {
  const remote = bareRemote();
  const directory = join(emptyDirectory(), "clone");
  gitIn(remote.path, "symbolic-ref", "HEAD", "refs/heads/main");
  gitIn(emptyDirectory(), "clone", "--quiet", remote.path, directory);
  gitIn(directory, ...PERSON, "commit", "--quiet", "--allow-empty", "--message", "first");
  gitIn(directory, "push", "--quiet", "origin", "HEAD:refs/heads/topic");
  const head = gitIn(directory, "rev-parse", "HEAD");
  const clock = { now: () => new Date("2026-11-30T12:00:00Z") };
  const branch = branchEditor(directory, gitRepository(directory), clock);
  const change = (message: string) => branch({ name: "topic", head }, null, () => [], message);
  const edit = () => ({ writes: [{ path: "roster/fleet.yaml", text: "generation: 2\n" }], result: "edited" });

  expect(await change("a message").exclusively(edit)).toEqual({ kind: "done", result: "edited" });
  expect(remote.file("topic", "roster/fleet.yaml")).toBe("generation: 2");
  expect(gitIn(remote.path, "log", "--format=%P %s", "-1", "topic")).toBe(`${head} a message`);
  expect(gitIn(remote.path, "log", "--format=%ae", "-1", "topic")).toContain("github-actions[bot]@");
  expect(gitIn(directory, "status", "--porcelain")).toBe("");

  const newer = remote.refs()["refs/heads/topic"];
  await expect(change("late").exclusively(edit)).rejects.toThrow("topic could not be pushed");
  expect(remote.refs()["refs/heads/topic"]).toBe(newer);
});
