import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { desiredEditor } from "../../../src/adapters/files/desired-editor.ts";
import { gitRepository } from "../../../src/adapters/git/git-repository.ts";
import { parcelVerifier } from "../../../src/adapters/signatures/verify-signature.ts";
import { runGenerationBump } from "../../../src/features/roster/generation.ts";
import type { Diagnostic } from "../../../src/kit/diagnostic.ts";
import { PLAIN } from "../../../src/output/text/colour.ts";
import { runValidate } from "../../../src/workspace/validate.ts";
import { type GitFleet, gitFleet } from "../../support/desired/git-fleet.ts";
import { node, role } from "../../support/desired/text-files.ts";
import { parcelFiles } from "../../support/units/parcel-files.ts";
import { countGit } from "../adapters/git/count-git.ts";

const FILE = role("edge", "", "\n  - { type: file, path: /etc/motd, source: motd }");
const files = {
  "roster/fleet.yaml": "# the fleet\nversion: 3\ncounters: written\ngeneration: 42 # raised by every change\n",
  "roster/nodes/a.yaml": node("a", "roles: [edge]\n"),
  "host-roles/edge.yaml": FILE,
  "host-roles/edge/files/motd": "hello\n",
  "parcels/README.md": "Parcels.\n",
};
const generation = (number: number | string) => ({
  "roster/fleet.yaml": files["roster/fleet.yaml"].replace("42", String(number)),
});

/** Creates main at generation 42 and checks out a branch of it. */
function branched(): GitFleet {
  const fleet = gitFleet();
  fleet.commit(files);
  fleet.git("switch", "--quiet", "--create", "work");
  return fleet;
}

async function validate(fleet: GitFleet, base: string | null = "main") {
  const { exitCode, document, text } = await runValidate(
    { repository: gitRepository(fleet.root), signatures: parcelVerifier },
    { base },
  );
  const {
    ok,
    generation: number,
    diagnostics,
  } = document as { ok: boolean; generation: number; diagnostics: Diagnostic[] };
  return {
    exitCode,
    ok,
    generation: number,
    codes: diagnostics.map(({ code }) => code),
    diagnostics,
    text: text(PLAIN),
  };
}

const CHANGES: Record<string, Record<string, string | null>> = {
  "a node changed": { "roster/nodes/a.yaml": node("a", "roles: [edge]\nlabels: { x: y }\n") },
  "a node added": { "roster/nodes/b.yaml": node("b") },
  "a node removed": { "roster/nodes/a.yaml": null },
  "a comment added": { "roster/nodes/a.yaml": `# hello\n${node("a", "roles: [edge]\n")}` },
  "known_hosts added": { "roster/known_hosts": "# no keys yet\n" },
  "a parcel's file changed": { "parcels/README.md": "Other.\n" },
  "a policy of the fleet changed": { "roster/fleet.yaml": `${files["roster/fleet.yaml"]}observed_branch: seen\n` },
};

describe("the generation check of validate", () => {
  it.each(Object.entries(CHANGES))(
    "exits 2 and prints the fix for %s without a generation bump",
    async (_name, change) => {
      const fleet = branched();
      fleet.commit(change);
      const stale = await validate(fleet);
      expect(stale).toMatchObject({ exitCode: 2, ok: false, generation: 42, codes: ["stale-generation"] });
      const [diagnostic] = stale.diagnostics;
      expect(diagnostic).toMatchObject({
        file: "roster/fleet.yaml",
        line: 4,
        column: 13,
        key: "generation",
        severity: "error",
      });
      expect(diagnostic?.hint).toBe("Run: rollcall generation bump --generation 42");
      expect(stale.text).toContain("roster/fleet.yaml:4:13 error stale-generation: ");
      const fleetText = change["roster/fleet.yaml"] ?? files["roster/fleet.yaml"];
      fleet.commit({ "roster/fleet.yaml": fleetText.replace("42", "43") });
      expect(await validate(fleet)).toMatchObject({ exitCode: 0, ok: true, generation: 43, codes: [] });
    },
  );

  it("also counts uncommitted changes", async () => {
    const fleet = branched();
    fleet.write({ "roster/nodes/b.yaml": node("b") });
    expect(await validate(fleet)).toMatchObject({ exitCode: 2, codes: ["stale-generation"] });
  });

  it("ignores files outside the fleet, and compares with main by default", async () => {
    const fleet = branched();
    fleet.commit({ "README.md": "x", "host-roles-notes.md": "y" });
    expect(await validate(fleet)).toMatchObject({ exitCode: 0, codes: [] });
    fleet.write({ "roster/nodes/b.yaml": node("b") });
    expect(await validate(fleet, null)).toMatchObject({ exitCode: 2, codes: ["stale-generation"] });
  });

  it("accepts a generation that skips numbers, but not one that decreases", async () => {
    const fleet = branched();
    fleet.commit({ ...generation(57), "roster/nodes/b.yaml": node("b") });
    expect(await validate(fleet)).toMatchObject({ exitCode: 0, generation: 57 });
    fleet.commit(generation(41));
    const stale = await validate(fleet);
    expect(stale).toMatchObject({ exitCode: 2, generation: 41 });
    expect(stale.diagnostics[0]?.hint).toBe("Run: rollcall generation bump --generation 41 --above 42");
  });

  it("accepts two parallel branches with the same new generation, but not a later one that reuses it", async () => {
    const fleet = branched();
    fleet.commit({ ...generation(43), "roster/nodes/b.yaml": node("b") });
    fleet.git("switch", "--quiet", "--create", "other", "main");
    fleet.commit({ ...generation(43), "roster/nodes/c.yaml": node("c") });
    fleet.git("switch", "--quiet", "main");
    fleet.git("merge", "--quiet", "--no-edit", "work");
    fleet.git("switch", "--quiet", "other");
    fleet.git("merge", "--quiet", "--no-edit", "main");
    expect(await validate(fleet)).toMatchObject({ exitCode: 0, codes: [] });
    fleet.git("switch", "--quiet", "--create", "third", "main");
    fleet.commit({ "roster/nodes/d.yaml": node("d") });
    expect(await validate(fleet)).toMatchObject({ exitCode: 2, codes: ["stale-generation"] });
    fleet.commit(generation(44));
    expect(await validate(fleet)).toMatchObject({ exitCode: 0 });
  });

  it("reports behind-main, and does not count main's newer changes as the branch's own", async () => {
    const fleet = branched();
    fleet.write({ ...generation(43), "host-roles/edge.yaml": FILE.replace("version: 1", "version: 2") });
    fleet.git("switch", "--quiet", "main");
    fleet.commit();
    fleet.git("switch", "--quiet", "work");
    fleet.write({ "roster/nodes/b.yaml": node("b") });
    const ports = { editor: desiredEditor(fleet.root), repository: gitRepository(fleet.root) };
    const bump = await runGenerationBump(ports, { generation: 42, above: null });
    expect(bump.document).toMatchObject({ changed: ["roster/fleet.yaml"] });
    const { exitCode, codes, diagnostics } = await validate(fleet, null);
    expect([exitCode, codes]).toEqual([1, ["behind-main"]]);
    const command = diagnostics[0]?.hint.replace("Run: ", "").replace("git commit", "git commit -m b") ?? "";
    execFileSync("sh", ["-c", command], { cwd: fleet.root });
    expect(await validate(fleet, null)).toMatchObject({ exitCode: 0, codes: [] });
  });

  it("generation bump increments once per branch, or each time when --generation is given", async () => {
    const fleet = branched();
    const bump = async (expected: number | null) => {
      const ports = { editor: desiredEditor(fleet.root), repository: gitRepository(fleet.root) };
      return (await runGenerationBump(ports, { generation: expected, above: null })).document;
    };
    expect(await bump(null)).toMatchObject({ generation: 43 });
    fleet.commit({ "host-roles/edge/files/motd": "corrected\n" });
    expect(await bump(null)).toMatchObject({
      generation: 43,
      changed: expect.arrayContaining(["host-roles/edge.yaml"]),
    });
    expect(await bump(43)).toMatchObject({ generation: 44 });
    expect(await bump(43)).toMatchObject({ ok: false });
  });

  it("accepts the first fleet in a repository, and a fix for an unreadable base generation", async () => {
    const fleet = gitFleet();
    fleet.commit({ "README.md": "x" });
    fleet.git("switch", "--quiet", "--create", "work");
    fleet.commit(files);
    expect(await validate(fleet)).toMatchObject({ exitCode: 0, codes: [] });
    fleet.commit(generation("none"));
    fleet.git("switch", "--quiet", "--create", "mend");
    fleet.commit(files);
    expect(await validate(fleet, "work")).toMatchObject({ exitCode: 0, codes: [] });
  });

  it("exits 64 when the base ref does not exist locally", async () => {
    const fleet = branched();
    const { exitCode, document } = await runValidate(
      { repository: gitRepository(fleet.root), signatures: parcelVerifier },
      { base: "origin/main" },
    );
    expect(exitCode).toBe(64);
    expect(document).toMatchObject({ ok: false, error: { code: "unknown-base" } });
  });

  it("exits 1 instead of 2 when there are other errors too", async () => {
    const fleet = branched();
    fleet.commit({ "roster/nodes/b.yaml": "name: b\nclass: server\n" });
    expect(await validate(fleet)).toMatchObject({ exitCode: 1, codes: ["stale-generation", "missing-key"] });
  });

  it("starts only two git processes", async () => {
    const fleet = branched();
    expect(await countGit(async () => void (await validate(fleet)))).toEqual(["ls-files", "cat-file"]);
  });
});

// host-state/2.version-bump
describe("the role version check of validate", () => {
  const bumped = generation(43);
  const manifest = (text: string) => ({ ...bumped, "host-roles/edge.yaml": text });

  it.each<[string, Record<string, string | null>]>([
    ["a shipped file", { ...bumped, "host-roles/edge/files/motd": "goodbye\n" }],
    ["a resource", manifest(FILE.replace("/etc/motd", "/etc/issue"))],
    ["the description", manifest(FILE.replace("Test.", "Other."))],
  ])("requires a higher version when %s changes", async (_name, change) => {
    const fleet = branched();
    fleet.commit(change);
    const { exitCode, codes, diagnostics } = await validate(fleet);
    expect([exitCode, codes]).toEqual([1, ["role-version"]]);
    expect(diagnostics[0]).toMatchObject({
      file: "host-roles/edge.yaml",
      line: 2,
      column: 10,
      hint: "Write version: 2, or run: rollcall generation bump",
    });
    const now = (change["host-roles/edge.yaml"] ?? FILE).replace("version: 1", "version: 2");
    fleet.commit({ "host-roles/edge.yaml": now });
    expect(await validate(fleet)).toMatchObject({ exitCode: 0, codes: [] });
  });

  it("rejects a lower version even when nothing else changed", async () => {
    const fleet = gitFleet();
    fleet.commit({ ...files, "host-roles/edge.yaml": FILE.replace("version: 1", "version: 5") });
    fleet.git("switch", "--quiet", "--create", "work");
    fleet.commit(manifest(FILE.replace("version: 1", "version: 4")));
    const { codes, diagnostics } = await validate(fleet);
    expect(codes).toEqual(["role-version"]);
    expect(diagnostics[0]?.hint).toBe("Write version: 6, or run: rollcall generation bump");
  });

  it("needs no new version for comments, key order or quoting, or for an added or removed role", async () => {
    const fleet = branched();
    const respelled = `# hello\nversion: "1"\nrole: edge\ndescription: 'Test.'\nresources:\n  - path: /etc/motd\n    source: motd\n    type: file\n`;
    fleet.commit({ ...manifest(respelled), "host-roles/new.yaml": role("new") });
    expect(await validate(fleet)).toMatchObject({ exitCode: 0, codes: [] });
    fleet.git("switch", "--quiet", "--create", "gone");
    fleet.commit({ ...generation(44), "host-roles/new.yaml": null });
    expect(await validate(fleet, "work")).toMatchObject({ exitCode: 0, codes: [] });
  });
});

it("validate requires parcels to be signed again after the fleet id changes", async () => {
  const fleet = gitFleet();
  const identified = (id: string, generation: number) => ({
    "roster/fleet.yaml": `version: 3\ncounters: written\nsignatures: required\nfleet: { id: ${id} }\ngeneration: ${generation}\n`,
  });
  const { "roster/fleet.yaml": _, ...parcel } = parcelFiles({ targets: ["a"] });
  fleet.commit({ ...files, ...parcel, ...identified("7c1f0a3b5d7e9f10", 42) });
  fleet.git("switch", "--quiet", "--create", "work");
  fleet.write(identified("7c1f0a3b5d7e9f10", 43));
  expect((await validate(fleet)).codes).toEqual([]);
  fleet.write(identified("0123456789abcdef", 43));
  const { diagnostics } = await validate(fleet);
  expect(diagnostics).toMatchObject([{ code: "signature", hint: "Run: rollcall parcel register tz" }]);
});
