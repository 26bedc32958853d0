import { join } from "node:path";
import { buildRelease } from "../compatibility/releases/build-release.ts";
import { MAIN } from "../fleet/command-line.ts";

export interface Build {
  readonly name: string;
  readonly main: string;
}

const NAMES = (process.env.BENCH_BUILDS ?? "main").split(",");

/** The version of the fleet's files that all these builds read. */
export const SHARED_FILES_VERSION = NAMES.every((name) => name === "main") ? 3 : 2;

/** Lists the versions in `BENCH_BUILDS`, where `main` is this checkout. Releases are built below `directory`. */
export function listBuilds(directory: string): Build[] {
  return NAMES.map((name) => ({ name, main: name === "main" ? MAIN : buildRelease(name, join(directory, name)) }));
}
