import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/**
 * The fleet repository that `from` is in: the nearest folder upwards that has a roster, as git finds its own. Not beyond the git
 * repository that one stands in. Where there is none, `from` itself, whose verbs then say what is missing.
 */
export function fleetDirectory(from: string): string {
  for (let directory = from; ; directory = dirname(directory)) {
    if (["fleet.yaml", "fleet.yml"].some((name) => existsSync(join(directory, "roster", name)))) return directory;
    if (existsSync(join(directory, ".git")) || directory === dirname(directory)) return from;
  }
}
