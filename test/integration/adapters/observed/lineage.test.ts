import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import type { FileContent } from "../../../../src/model/file-content.ts";
import { bareRemote, clone, fleetCheckout } from "../../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";
import { put, record, storeIn } from "./stores.ts";

const text = (content: FileContent | undefined) => content && new TextDecoder().decode(content.bytes());

function commit(directory: string, path: string, content: string): string {
  writeFileSync(join(directory, path), content);
  gitIn(directory, "add", "--all");
  gitIn(directory, "-c", "user.name=T", "-c", "user.email=t@example.org", "commit", "--quiet", "--message", path);
  return gitIn(directory, "rev-parse", "HEAD");
}

it("gitRepository.main fetches the remote's main, or uses the local one without a remote", async () => {
  const remote = bareRemote();
  const directory = fleetCheckout(remote);
  const other = clone(remote);
  const pushed = commit(other, "README.md", "new");
  gitIn(other, "push", "--quiet", "origin", "main");
  expect(await gitRepository(directory).main()).toEqual({ branch: "origin/main", commit: pushed });
  const alone = fleetCheckout(null);
  const tip = gitIn(alone, "rev-parse", "HEAD");
  expect(await gitRepository(alone).main()).toEqual({ branch: "main", commit: tip });
});

it("lineage returns the newest commit that changed fleet files, and its relation to an earlier commit", async () => {
  const directory = fleetCheckout(null);
  const first = gitIn(directory, "rev-parse", "HEAD~1");
  const second = gitIn(directory, "rev-parse", "HEAD");
  const head = commit(directory, "README.md", "not desired");
  const repository = gitRepository(directory);
  const { newest, recordedFleetFile, ...rest } = await repository.lineage(head, first);
  expect(rest).toEqual({ shallow: false, descends: true, same: false });
  expect(newest?.commit).toBe(second);
  expect([newest?.fleetFile, newest?.parentFleetFile, recordedFleetFile].map(text)).toEqual([
    "version: 3\ncounters: written\ngeneration: 2\n",
    "version: 3\ncounters: written\ngeneration: 1\n",
    "version: 3\ncounters: written\ngeneration: 1\n",
  ]);
  expect(await repository.lineage(head, second)).toMatchObject({ descends: true, same: true, shallow: false });
  expect(await repository.lineage(first, head)).toMatchObject({ descends: false, shallow: false });
  expect(await repository.lineage(head, null)).toMatchObject({ descends: true, same: false });
});

it("lineage reports shallow only when the clone lacks the commits that it needs", async () => {
  const remote = bareRemote();
  const directory = fleetCheckout(remote);
  const first = gitIn(directory, "rev-parse", "HEAD~1");
  const head = gitIn(directory, "rev-parse", "HEAD");
  const shallow = gitRepository(clone(remote, "--depth=1"));
  expect(await shallow.lineage(head, first)).toMatchObject({ shallow: true, newest: null });
  expect(await shallow.lineage(head, null)).toMatchObject({ shallow: true });
  expect(await shallow.lineage(head, head)).toMatchObject({ shallow: false, descends: true, same: true });
});

it("lineage does not report shallow when only the observed branch was fetched shallowly", async () => {
  const remote = bareRemote();
  const directory = fleetCheckout(remote);
  for (const each of ["1", "2"]) await record(storeIn(directory), put({ a: each }));
  const other = clone(remote, "--single-branch");
  // The user makes the clone shallow here. rollcall never does that to a complete clone.
  gitIn(other, "fetch", "--quiet", "--depth=1", "origin", "observed");
  expect(gitIn(other, "rev-parse", "--is-shallow-repository")).toBe("true");
  const head = gitIn(other, "rev-parse", "HEAD");
  expect(await gitRepository(other).lineage(gitIn(other, "rev-parse", "HEAD~1"), head)).toMatchObject({
    shallow: false,
    descends: false,
  });
});
