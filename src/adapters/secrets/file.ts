import { join, sep } from "node:path";
import { MAX_SECRET_BYTES } from "../../model/secret/secret.ts";
import { type SecretSource, type SourceProblem, secretNotAllowedProblem, secretProblem } from "./contract.ts";
import { gitFileStatus } from "./git-file-status.ts";
import { decodeSecretText } from "./secret-text.ts";
import { isInsideDirectory, locateSecretFile, readSmallFile } from "./small-file.ts";

export interface FileSourceOptions {
  /** The environment in which git runs. */
  readonly environment: NodeJS.ProcessEnv;
}

/**
 * Resolves `file:PATH` secrets from the controller's secrets directory. A file in a git working tree must be ignored by
 * git. Symlinks are resolved first, so they cannot bypass these checks.
 */
export function fileSource({ environment }: FileSourceOptions): SecretSource {
  return async (target, { folder }) => {
    const what = `the file ${target}`;
    if (folder === null)
      return secretNotAllowedProblem(what, "Set secrets.folder there to the directory that holds it.");

    const found = await locateSecretFile(join(folder, target), what);
    if (found.kind === "missing") return { kind: "absent", why: `${what} does not exist` };
    if (found.kind === "problem") return found;
    if (!(await isInsideDirectory(found.path, folder))) {
      const hint = "Put the file itself there.";
      return secretProblem("outside-folder", `${what} is a link that points outside ${folder}`, hint);
    }

    const forbidden = forbiddenPlace(found.path, what) ?? gitProblem(found.path, what, environment);
    if (forbidden !== null) return forbidden;

    const content = await readSmallFile(found.path, what, MAX_SECRET_BYTES);
    return content instanceof Uint8Array ? decodeSecretText(content, what) : content;
  };
}

/**
 * Rejects paths that could expose rollcall's own credentials, such as its environment in /proc or a token in
 * .git/config.
 */
function forbiddenPlace(path: string, what: string): SourceProblem | null {
  if (!/^\/(proc|sys|dev(?!\/shm\/))\//.test(path) && !path.split(sep).includes(".git")) return null;
  const hint = "Put the secret into a file of its own.";
  return secretProblem(
    "forbidden-path",
    `${what} is in /proc, /sys, /dev or .git; rollcall sends nothing from there`,
    hint,
  );
}

function gitProblem(path: string, what: string, environment: NodeJS.ProcessEnv): SourceProblem | null {
  const status = gitFileStatus(path, environment);
  if (status.kind === "kept-out") return null;
  if (status.kind === "tracked") {
    const hint = "Rotate the secret, remove the file from git and add it to .gitignore; or encrypt it and use age:.";
    return secretProblem(
      "secret-committed",
      `${what} is committed to git: everyone who can read the repository has the secret`,
      hint,
    );
  }

  if (status.kind === "not-ignored") {
    const hint = "Add it to .gitignore, or keep it outside the repository.";
    return secretProblem("secret-not-ignored", `${what} is in a git work tree and not ignored`, hint);
  }

  const hint = "rollcall uses the file only if git confirms that it is not committed.";
  return secretProblem("git-failed", `git cannot tell whether ${what} is committed: ${status.message}`, hint);
}
