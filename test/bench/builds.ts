import { join } from "node:path";
import { buildRelease } from "../compatibility/releases/build-release.ts";
import { MAIN } from "../fleet/command-line.ts";

export interface Build {
  readonly name: string;
  readonly main: string;
}

const NAMES = (process.env.BENCH_BUILDS ?? "main").split(",");

/** Returns the version of the fleet's files that a build reads without converting them. */
export function filesVersionOf(build: string): number {
  return build === "main" ? 3 : 2;
}

/** The version of the fleet's files that all these builds read. */
export const SHARED_FILES_VERSION = Math.min(...NAMES.map(filesVersionOf));

/** Lists the versions in `BENCH_BUILDS`, where `main` is this checkout. Releases are built below `directory`. */
export function listBuilds(directory: string): Build[] {
  return NAMES.map((name) => ({ name, main: name === "main" ? MAIN : buildRelease(name, join(directory, name)) }));
}
