import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));

/**
 * Returns the directory of the action as a release builds it. `npm test` builds it once for all files, and otherwise it
 * is built now.
 */
export function builtAction(): string {
  const { ROLLCALL_TEST_ACTION: built } = process.env;
  if (built !== undefined) return built;
  const directory = mkdtempSync(join(tmpdir(), "rollcall-action-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  execFileSync(process.execPath, ["build.mjs", "--action", directory], { cwd: ROOT });
  return directory;
}
