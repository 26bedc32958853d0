import { statSync } from "node:fs";
import { join } from "node:path";
import { gitDirectoryOf } from "./git-directory.ts";
import { runGit } from "./git-process.ts";

interface Known {
  /** Of the repository's own file; null: it cannot be told when that changes. */
  readonly version: string | null;
  readonly settings: Promise<ReadonlyMap<string, string>>;
}

const known = new Map<string, Known>();

/** `name` as git prints it: section and key in small letters. All settings are read at once, and again when the repository's file changed. */
export async function settingOf(directory: string, name: string): Promise<string | undefined> {
  const version = versionOf(directory);
  const before = known.get(directory);
  if (before !== undefined && version !== null && before.version === version) return (await before.settings).get(name);
  const settings = readSettings(directory);
  known.set(directory, { version, settings });
  return (await settings).get(name);
}

async function readSettings(directory: string): Promise<ReadonlyMap<string, string>> {
  const { code, out } = await runGit(directory, ["config", "--list", "-z"]);
  if (code !== 0) return new Map();
  const entries = out.toString("utf8").split("\0").filter(Boolean);
  // Without a line break: a key that stands alone, which means true.
  return new Map(entries.map((entry) => [entry.split("\n", 1)[0] ?? "", entry.slice(entry.indexOf("\n") + 1)]));
}

/** A linked work tree has its settings in the repository that it is of. */
function versionOf(directory: string): string | null {
  const git = gitDirectoryOf(directory);
  const file = git === null ? undefined : statSync(join(git, "config"), { bigint: true, throwIfNoEntry: false });
  return file === undefined ? null : `${file.mtimeNs} ${file.size} ${file.ino}`;
}
