import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { gitFleet } from "../../support/desired/git-fleet.ts";
import { FLEET, node, role } from "../../support/desired/text-files.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));

test("the built program contains only ASCII, because the launcher would garble other characters", () => {
  const program = readFileSync(`${ROOT}dist/program.cjs`, "utf8");
  expect(program.match(/[\u0080-\uffff]+/g)).toBeNull();
  expect(program).toContain("\\u2192");
});

test("the V8 code cache grows after a larger command, and is not rewritten after a smaller one", () => {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-compiled-"));
  try {
    copyFileSync(`${ROOT}dist/main.js`, join(directory, "main.mjs"));
    copyFileSync(`${ROOT}dist/program.cjs`, join(directory, "program.cjs"));
    const fleet = gitFleet();
    const host = role("host", "", "\n  - { type: file, path: /etc/motd, content: hello }");
    fleet.commit({ "roster/fleet.yaml": FLEET, "roster/nodes/a.yaml": node("a"), "host-roles/host.yaml": host });
    const keptAfter = (verb: string) => {
      execFileSync(process.execPath, [join(directory, "main.mjs"), "-C", fleet.root, verb], { stdio: "ignore" });
      const [file = ""] = readdirSync(directory).filter((name) => name.endsWith(".cache"));
      const { size, ino } = statSync(join(directory, file));
      return { size, ino };
    };
    const short = keptAfter("--help");
    const long = keptAfter("plan");
    expect(long.size).toBeGreaterThan(1.2 * short.size);
    expect(keptAfter("validate")).toEqual(long);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});

test("the V8 code cache of a different build of equal size is not reused, and only its owner can write it", () => {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-compiled-"));
  const umask = process.umask(0);
  try {
    const program = readFileSync(`${ROOT}dist/program.cjs`, "latin1");
    const nameOf = (text: string) => createHash("sha256").update(text, "latin1").digest("hex").slice(0, 16);
    const answerOf = (text: string) => {
      // This embeds the program's hash as build.mjs would.
      const main = readFileSync(`${ROOT}dist/main.js`, "utf8").replace(nameOf(program), nameOf(text));
      writeFileSync(join(directory, "main.mjs"), main);
      writeFileSync(join(directory, "program.cjs"), text, "latin1");
      return spawnSync(process.execPath, [join(directory, "main.mjs"), "node"], { encoding: "utf8" }).output.join("");
    };
    expect(answerOf(program)).toContain("a command is missing");
    expect(answerOf(program.replace("a command is missing", "a command is lacking"))).toContain("a command is lacking");
    const kept = readdirSync(directory).filter((name) => name.endsWith(".cache"));
    expect(kept).toHaveLength(2);
    for (const name of kept) expect(statSync(join(directory, name)).mode & 0o022).toBe(0);
  } finally {
    process.umask(umask);
    rmSync(directory, { recursive: true, force: true });
  }
});
