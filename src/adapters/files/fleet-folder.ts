import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

/**
 * The fleet repository that `from` is in: the nearest folder upwards that has a roster, as git finds its own. Not beyond the git
 * repository that one stands in. Where there is none, `from` itself, whose verbs then say what is missing.
 */
export function fleetFolder(from: string): string {
  for (let folder = from; ; folder = dirname(folder)) {
    if (["fleet.yaml", "fleet.yml"].some((name) => existsSync(join(folder, "roster", name)))) return folder;
    if (existsSync(join(folder, ".git")) || folder === dirname(folder)) return from;
  }
}
