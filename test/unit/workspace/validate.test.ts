import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { gitRepository } from "../../../src/adapters/git/git-repository.ts";
import { parcelVerifier } from "../../../src/adapters/signatures/verify-signature.ts";
import { PLAIN } from "../../../src/output/text/colour.ts";
import { runValidate } from "../../../src/workspace/validate.ts";
import { gitFleet } from "../../support/desired/git-fleet.ts";
import { FLEET, node } from "../../support/desired/text-files.ts";

const validate = (root: string) =>
  runValidate({ repository: gitRepository(root), signatures: parcelVerifier }, { base: null });

describe("the validate command", () => {
  it("accepts the sample fleet", async () => {
    const copy = mkdtempSync(join(tmpdir(), "rollcall-example-"));
    for (const directory of ["roster", "host-roles"])
      cpSync(`test/fixtures/sample-fleet/${directory}`, join(copy, directory), { recursive: true });
    const { exitCode, document, text } = await validate(copy);
    rmSync(copy, { recursive: true });
    expect([exitCode, document]).toEqual([0, { ok: true, generation: expect.any(Number), diagnostics: [] }]);
    expect(text(PLAIN)).toMatch(/^valid/);
  });

  it("reports all problems at once, sorted by file, and exits 1", async () => {
    const { root, write } = gitFleet();
    write({
      "roster/fleet.yaml": FLEET,
      "roster/nodes/b.yaml": node("b", "roles: [web, web]\njump: c\n"),
      "roster/nodes/a.yaml": "name: a\nclass: ! server\n",
      "host-roles/web.yaml": "role: www\nversion: 1\nversion: 2\n",
      "host-roles/gone/files/x": "x",
    });
    const { exitCode, document, text } = await validate(root);
    expect(exitCode).toBe(1);
    expect(document).toMatchObject({ ok: false, generation: 42 });
    const lines = text(PLAIN)
      .split("\n")
      .filter((line) => /^\S+:\d/.test(line));
    expect(lines.map((line) => line.replace(/: .*/, ""))).toEqual([
      "host-roles/gone/files/x:1:1 warning unused-file",
      "host-roles/web.yaml:1:1 error missing-key",
      "host-roles/web.yaml:3:1 error duplicate-key",
      "roster/nodes/a.yaml:1:1 error missing-key",
      "roster/nodes/a.yaml:2:8 error yaml-tag",
      "roster/nodes/b.yaml:4:14 error repeated-name",
      "roster/nodes/b.yaml:5:7 error unknown-jump",
    ]);
  });

  it("exits 0 when there are only warnings", async () => {
    const { root, write } = gitFleet();
    write({ "roster/fleet.yaml": FLEET.replaceAll("\n", "\r\n") });
    const { exitCode, document, text } = await validate(root);
    expect([exitCode, document]).toMatchObject([0, { ok: true, diagnostics: [{ code: "carriage-return" }] }]);
    expect(text(PLAIN)).toContain("valid, with 1 warning");
  });

  it("reports missing-file in a directory without a fleet", async () => {
    const { root } = gitFleet();
    expect(await validate(root)).toMatchObject({
      exitCode: 1,
      document: { ok: false, generation: null, diagnostics: [{ code: "missing-file" }] },
    });
  });

  it("refuses a symlinked source file instead of reading its target", async () => {
    const { root, write } = gitFleet();
    write({
      "roster/fleet.yaml": FLEET,
      "host-roles/web.yaml":
        "role: web\nversion: 1\ndescription: d\nresources:\n  - { type: file, path: /etc/x, source: key }\n",
    });
    mkdirSync(`${root}/host-roles/web/files`, { recursive: true });
    symlinkSync("/etc/hostname", `${root}/host-roles/web/files/key`);
    const { document } = await validate(root);
    const { diagnostics } = document as { diagnostics: { code: string }[] };
    expect(diagnostics.map(({ code }) => code)).toEqual(["source-missing", "refused-file"]);
  });

  it("rejects source files that are LFS pointers, filtered by git or inside a submodule", async () => {
    const { root, write, git } = gitFleet();
    const source = (name: string) => `  - { type: file, path: /etc/${name}, source: ${name} }\n`;
    write({
      "roster/fleet.yaml": FLEET,
      ".gitattributes": "*.key filter=git-crypt diff=git-crypt\n",
      "host-roles/web.yaml": `role: web\nversion: 1\ndescription: d\nresources:\n${["big", "a.key", "sub/x"].map(source).join("")}`,
      "host-roles/web/files/big": "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 9\n",
      "host-roles/web/files/a.key": "in clear\n",
      "host-roles/web/files/sub/.git": "gitdir: ../x\n",
      "host-roles/web/files/sub/x": "x",
    });
    git("config", "filter.git-crypt.clean", "cat");
    const { exitCode, document } = await validate(root);
    const { diagnostics } = document as { diagnostics: { code: string; message: string }[] };
    expect([exitCode, diagnostics.map(({ code, message }) => `${code} ${message}`)]).toEqual([
      1,
      [
        "not-the-file host-roles/web/files/big is a pointer of Git LFS in git, and nodes would get that instead of the file",
        "source-missing there is no file host-roles/web/files/a.key",
        "source-missing there is no file host-roles/web/files/sub/x",
        "refused-file is not in git as it is here: its filter is git-crypt (.gitattributes)",
        "refused-file is a submodule",
      ],
    ]);
  });
});
