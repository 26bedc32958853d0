import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { readBlobs } from "../../../../src/adapters/git/git-objects.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";

const directory = mkdtempSync(join(tmpdir(), "rollcall-objects-"));
afterAll(() => rmSync(directory, { recursive: true }));

it("readBlobs loads a blob beyond its memory limit in one batch with the neighbouring blobs", async () => {
  gitIn(directory, "init", "--quiet");
  const texts = Array.from({ length: 40 }, (_, index) => `${index}\n`.repeat(100));
  const ids = texts.map((text) => {
    writeFileSync(join(directory, "one"), text);
    return gitIn(directory, "hash-object", "-w", "one").trim();
  });
  const read = await readBlobs(directory, ids, 1000);
  const first = Buffer.from(read.get(ids[20] ?? "")?.bytes() ?? []).toString();
  // The blobs of that batch stay available after the repository is gone.
  rmSync(join(directory, ".git/objects"), { recursive: true });
  expect([first, ...ids.map((id) => Buffer.from(read.get(id)?.bytes() ?? []).toString())]).toEqual([
    texts[20],
    ...texts,
  ]);
});
