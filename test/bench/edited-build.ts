import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, onTestFinished } from "vitest";

/** Builds an edited copy of the source, and returns its entry point. */
export function buildEdited(edits: readonly (readonly [file: string, find: string, replace: string])[]): string {
  const copy = mkdtempSync(join(tmpdir(), "rollcall-bench-"));
  onTestFinished(() => rmSync(copy, { recursive: true, force: true }));
  for (const name of readdirSync(".").filter((one) => ![".git", "dist", "node_modules"].includes(one)))
    cpSync(name, join(copy, name), { recursive: true });
  symlinkSync(resolve("node_modules"), join(copy, "node_modules"));
  for (const [file, find, replace] of edits) {
    const text = readFileSync(join(copy, file), "utf8");
    expect(text.split(find), `${file}: ${find}`).toHaveLength(2);
    writeFileSync(join(copy, file), text.replace(find, replace));
  }
  execFileSync(process.execPath, ["build.mjs"], { cwd: copy });
  return join(copy, "dist/main.js");
}
