import { existsSync, writeFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { askGit, demandGit } from "./git-process.ts";

const ATTRIBUTES = `# Manifests have LF line ends on every system. Files for nodes are stored byte for byte.
/roster/** text=auto eol=lf
/host-roles/** text=auto eol=lf
/parcels/** text=auto eol=lf
/roster/secrets/*.age -text
/host-roles/*/files/** -text
/parcels/*/*/** -text
`;

/** A folder with git history: made where it is missing, left alone where it is inside a repository. */
export async function newRepository(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  if (![".gitattributes", "roster"].some((name) => existsSync(join(folder, name))))
    writeFileSync(join(folder, ".gitattributes"), ATTRIBUTES);
  if ((await askGit(folder, "rev-parse", "--show-toplevel")) === undefined)
    await demandGit(folder, ["init", "--quiet", "--initial-branch=main"]);
}
