import { type FileContent, firstBytesOf } from "../model/file-content.ts";
import { MAX_FILE_BYTES } from "./limits.ts";
import type { ProblemText } from "./problem-at.ts";

/** The first bytes of the placeholders that Git LFS and git-crypt store in git instead of a file's real content. */
const PLACEHOLDERS: readonly (readonly [begins: string, what: string])[] = [
  ["version https://git-lfs.github.com/spec/v1\n", "a pointer of Git LFS"],
  ["\0GITCRYPT\0", "encrypted by git-crypt"],
];

/**
 * Returns a problem if the content is a Git LFS or git-crypt placeholder, because nodes receive exactly what git
 * stores.
 */
export function gitPlaceholderProblem(path: string, content: FileContent): ProblemText | null {
  const [, what] = PLACEHOLDERS.find(([begins]) => beginsWith(content, begins)) ?? [];
  if (what === undefined) return null;
  const message = `${path} is ${what} in git, and nodes would get that instead of the file`;
  const hint = "Commit the file itself; a secret belongs in a secret_ref.";
  return { code: "not-the-file", message, hint };
}

function beginsWith(content: FileContent, text: string): boolean {
  if (content.size < text.length || content.size > MAX_FILE_BYTES) return false;
  const bytes = firstBytesOf(content, text.length);
  return Array.from(text).every((character, at) => bytes[at] === character.charCodeAt(0));
}
