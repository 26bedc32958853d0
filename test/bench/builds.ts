import { join } from "node:path";
import { buildRelease } from "../compatibility/releases/build-release.ts";
import { MAIN } from "../fleet/command-line.ts";

export interface Build {
  readonly name: string;
  readonly main: string;
}

/** Lists the versions in `BENCH_BUILDS`, where `main` is this checkout. Releases are built below `directory`. */
export function listBuilds(directory: string): Build[] {
  const names = (process.env.BENCH_BUILDS ?? "main").split(",");
  return names.map((name) => ({ name, main: name === "main" ? MAIN : buildRelease(name, join(directory, name)) }));
}
