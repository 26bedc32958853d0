import { lstatSync, writeFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { runGitOrThrow, tryGit } from "../../../adapters/git/git-process.ts";

const ATTRIBUTES = `# Manifests have LF line ends on every system. Files for nodes are stored byte for byte.
/roster/** text=auto eol=lf
/host-roles/** text=auto eol=lf
/parcels/** text=auto eol=lf
/roster/secrets/*.age -text
/host-roles/*/files/** -text
/parcels/*/*/** -text
`;

/** Creates the directory and initializes a git repository there, unless it is already inside one. */
export async function initRepository(directory: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  if (![".gitattributes", "roster"].some((name) => lstatSync(join(directory, name), { throwIfNoEntry: false })))
    writeFileSync(join(directory, ".gitattributes"), ATTRIBUTES);
  if ((await tryGit(directory, "rev-parse", "--show-toplevel")) === undefined)
    await runGitOrThrow(directory, ["init", "--quiet", "--initial-branch=main"]);
}
