import { existsSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { workTreeOf } from "../../../adapters/git/git-directory.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";

/** Reads the files in .github/workflows in sorted order. Returns an empty list if the directory does not exist. */
export async function workflowFiles(
  root: string,
  /** Further files to read if they exist, by their paths from that directory. */
  others: readonly string[] = [],
): Promise<readonly { readonly file: string; readonly text: string }[]> {
  const directory = join(workTreeOf(root), ".github", "workflows");
  try {
    const names = (await readdir(directory)).filter((name) => /\.ya?ml$/.test(name)).sort();
    return await Promise.all(
      [...names, ...others.filter((file) => existsSync(join(directory, file)))].map(async (file) => ({
        file,
        text: await readFile(join(directory, file), "utf8"),
      })),
    );
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return [];
    throw new ExpectedError(message, { code: "workflows-unread", hint: "make the directory readable", cause: error });
  }
}
