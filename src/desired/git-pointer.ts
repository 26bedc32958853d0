import { type FileContent, headOf } from "../model/file-content.ts";
import { FILE_LIMIT } from "./limits.ts";
import type { ProblemText } from "./problem-at.ts";

/** What tools put into git in place of a file; with them, a checkout has the file and the repository has this. */
const STAND_INS: readonly (readonly [begins: string, what: string])[] = [
  ["version https://git-lfs.github.com/spec/v1\n", "a pointer of Git LFS"],
  ["\0GITCRYPT\0", "encrypted by git-crypt"],
];

/** Nodes get what is in git (DESIGN §3.2); null when that is the file itself, as far as its first bytes tell. */
export function standInProblem(path: string, content: FileContent): ProblemText | null {
  const [, what] = STAND_INS.find(([begins]) => beginsWith(content, begins)) ?? [];
  if (what === undefined) return null;
  const message = `${path} is ${what} in git, and nodes would get that instead of the file`;
  const hint = "Commit the file itself; a secret belongs in a secret_ref.";
  return { code: "not-the-file", message, hint };
}

function beginsWith(content: FileContent, text: string): boolean {
  if (content.size < text.length || content.size > FILE_LIMIT) return false;
  const bytes = headOf(content, text.length);
  return Array.from(text).every((character, at) => bytes[at] === character.charCodeAt(0));
}
