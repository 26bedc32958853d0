import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/**
 * Finds the nearest directory at or above `from` that has a roster, without leaving the git repository. Returns `from`
 * if there is none, so that the command can report what is missing.
 */
export function findFleetDirectory(from: string): string {
  for (let directory = from; ; directory = dirname(directory)) {
    if (["fleet.yaml", "fleet.yml"].some((name) => existsSync(join(directory, "roster", name)))) return directory;
    if (existsSync(join(directory, ".git")) || directory === dirname(directory)) return from;
  }
}
