import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { RELEASE_COMMITS, type ReleaseVersion } from "./fixture.ts";

const ROOT = join(import.meta.dirname, "../../..");

/** Builds a release from this clone's history, with the packages of its own lock file, and returns its `main.js`. */
export function buildRelease(version: ReleaseVersion, directory: string): string {
  const main = join(directory, "dist/main.js");
  if (existsSync(main)) return main;
  mkdirSync(directory);
  const archive = join(directory, "source.tar");
  execFileSync("git", ["archive", "--output", archive, RELEASE_COMMITS[version]], { cwd: ROOT });
  execFileSync("tar", ["-xf", archive], { cwd: directory });
  execFileSync("npm", ["ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund"], { cwd: directory });
  execFileSync(process.execPath, ["build.mjs"], { cwd: directory });
  return main;
}
