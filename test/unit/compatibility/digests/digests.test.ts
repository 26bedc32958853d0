// The bundle was written by release c8a4ab4a. If a test here fails, fix the code and never the bundle.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, it } from "vitest";
import * as z from "zod";
import { omitDefaultsForDigest } from "../../../../src/desired/roles/digest-form.ts";
import { boolean } from "../../../../src/model/scalar.ts";
import { resourceType } from "../../../../src/resources/index.ts";

const directory = mkdtempSync(join(tmpdir(), "rollcall-digests-"));
const git = (...words) => execFileSync("git", ["-C", directory, ...words], { encoding: "utf8" });
const rollcall = (command) =>
  JSON.parse(spawnSync(process.execPath, ["dist/main.js", "-C", directory, command, "--json"]).stdout);

beforeAll(() => {
  git("init", "-q", "-b", "empty");
  git(
    "fetch",
    "-q",
    fileURLToPath(new URL("../../../compatibility/digests/c8a4ab4a.bundle", import.meta.url)),
    "refs/heads/*:refs/heads/*",
  );
  git("checkout", "-q", "main");
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

it("plan finds nothing to do on a fleet that an earlier release (c8a4ab4a) applied", () => {
  const { markers } = JSON.parse(git("show", "observed:nodes/67/n1/state.json"));
  expect(markers).toHaveLength(7);
  expect(rollcall("plan")).toMatchObject({ units: [] });
  const expected = markers.map(({ unit, proved }) => [unit, proved.unit_digest, 0]);
  const shown = rollcall("board").units.map(({ unit, digest, pending }) => [unit, digest, pending.length]);
  expect(shown.sort()).toEqual(expected.sort());
});

it("a newly added resource key enters the digest only when it differs from its default", () => {
  const schema = z
    .strictObject({
      mode: z.string().default("0644"),
      backup: boolean.prefault("false"),
      tags: z.array(z.string()).default([]),
    })
    .transform((record) => record);
  const digested = (written) => omitDefaultsForDigest(resourceType("file").alwaysHashed, schema, schema.parse(written));
  expect(digested({})).toEqual({ mode: "0644" });
  expect(digested({ backup: "false" })).toEqual({ mode: "0644" });
  expect(digested({ backup: "true", tags: ["a"] })).toEqual({ mode: "0644", backup: true, tags: ["a"] });
});
