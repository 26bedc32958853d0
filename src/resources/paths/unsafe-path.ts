import { directoryOf } from "../../kit/paths.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { PathQuery } from "../../model/node/node-query.ts";
import type { CompareContext, ResourceFinding } from "../contract.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";

/** Returns queries for a path's ancestor directories, whose owners decide whether root can write there safely. */
export function directoryQueries(path: string): readonly PathQuery[] {
  return directoriesAbove(path).map((directory) => ({ path: directory, hash: false, entries: false }));
}

export function directoriesAbove(path: string): readonly string[] {
  const directory = directoryOf(path);
  return directory === "/" ? [] : [...directoriesAbove(directory), directory];
}

/**
 * Turns a drift finding into an error if another user could redirect root's write to this path. This is an early
 * report, and the node checks again when it writes. It is skipped after earlier drift, which may change the
 * directories.
 */
export function rejectUnsafePath(
  path: string,
  facts: NodeFacts,
  { earlierDrift }: Pick<CompareContext, "earlierDrift">,
  finding: ResourceFinding | null,
): ResourceFinding | null {
  if (finding?.severity !== "drift" || earlierDrift) return finding;
  const part = unsafePart(path, facts);
  return part === null ? finding : unsatisfiableFinding("unsafe-path", part);
}

/**
 * Returns the first unsafe ancestor of a path, or null. Below a directory that root does not own, no part may be a link
 * or belong to a third user.
 */
function unsafePart(path: string, { paths }: NodeFacts): string | null {
  let owner = "root";
  let isShared = false;
  for (const directory of directoriesAbove(path)) {
    const found = paths.get(directory)?.found ?? null;
    if (found === null) return null;

    if (found.owner !== "root" && found.owner !== owner) {
      if (owner !== "root") return directory;
      owner = found.owner;
    }

    // A link is safe if only root can change the directories above it.
    if (found.type === "link") return isShared || owner !== "root" ? directory : null;
    const mode = Number.parseInt(found.mode, 8);
    // The group bits also limit what an ACL can grant, so this check covers ACLs.
    isShared ||= owner !== "root" || (mode & 0o022) !== 0;
  }
  return null;
}
