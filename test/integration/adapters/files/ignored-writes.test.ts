import { execFileSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { desiredEditor } from "../../../../src/adapters/files/desired-editor.ts";
import { ageCipher } from "../../../../src/adapters/secrets/age-cipher.ts";
import { runSecretKeygen } from "../../../../src/features/secrets/secret.ts";
import { temporaryDirectory } from "../../../support/desired/git-fleet.ts";

const PATHS = ["host-roles/wiki/files/db[1].env", "roster/fleet.yaml", "roster/secrets/recipients"];

function setUp(fleet: string, ruleFile: string, rules: string) {
  const top = temporaryDirectory();
  const root = join(top, fleet);
  execFileSync("git", ["init", "-q", top]);
  for (const directory of [root, dirname(join(top, ruleFile))]) mkdirSync(directory, { recursive: true });
  appendFileSync(join(top, ruleFile), `${rules}\n`);

  const editor = desiredEditor(root);
  const write = () => editor.exclusively(() => ({ writes: PATHS.map((path) => ({ path, text: "" })), result: null }));
  return { root, editor, write };
}

it.each([
  [".", ".gitignore", "secrets/"],
  [".", ".gitignore", "*.env"],
  [".", ".gitignore", "*"],
  [".", ".gitignore", "**/secrets/*"],
  [".", ".git/info/exclude", "files"],
  ["infra", ".gitignore", "secrets/"],
  ["infra", "infra/host-roles/.gitignore", "*.env"],
])("in a fleet at %s whose %s has %s, an edit is refused with an exception that works", async (fleet, file, rule) => {
  const { root, write } = setUp(fleet, file, rule);
  const { refusal } = await write().catch((error) => error);
  expect(refusal).toMatchObject({ code: "ignored-by-git", message: expect.stringContaining(`${file} has ${rule} (`) });
  expect(PATHS.filter((path) => existsSync(join(root, path)))).toEqual([]);

  const [, advisedFile, lines] = /the fleet's (\S+),.*: (.*)/.exec(refusal.hint);
  appendFileSync(join(root, advisedFile), lines.replaceAll(" ", "\n"));
  await write();
  const added = execFileSync("sh", ["-c", "git add -A; git ls-files"], { cwd: root, encoding: "utf8" });
  expect(added.split("\n")).toEqual(expect.arrayContaining(PATHS));
});

it("a fleet in an ignored directory can be edited", async () => {
  expect(await setUp("scratch", ".gitignore", "scratch/").write()).toMatchObject({ kind: "done" });
});

it("a refused keygen leaves no key", async () => {
  const { root, editor } = setUp(".", ".gitignore", "secrets/");
  const key = join(temporaryDirectory(), "key");
  const ports = { editor, cipher: ageCipher({ root, environment: {} }), repository: undefined };
  await expect(runSecretKeygen(ports, key, { generation: null })).rejects.toThrow("roster/secrets/recipients");
  expect(existsSync(key)).toBe(false);
});
