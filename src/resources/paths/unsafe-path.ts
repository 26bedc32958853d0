import { directoryOf } from "../../kit/paths.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { PathQuery } from "../../model/node/node-query.ts";
import type { CompareContext, Finding } from "../contract.ts";
import { unsatisfiable } from "../unsatisfiable.ts";

/** The folders that lead to a path, as questions: whose they are decides whether root may write there. */
export function directoryQueries(path: string): readonly PathQuery[] {
  return directoriesAbove(path).map((directory) => ({ path: directory, hash: false, entries: false }));
}

export function directoriesAbove(path: string): readonly string[] {
  const directory = directoryOf(path);
  return directory === "/" ? [] : [...directoriesAbove(directory), directory];
}

/**
 * What is to be done about a path, unless somebody could make root do it elsewhere (DESIGN §3.2). Root judges the way again when it writes
 * (shell/functions/folders.ts); this tells of it before. What an earlier resource changes may be these folders.
 */
export function onSafePath(
  path: string,
  facts: NodeFacts,
  { earlierDrift }: Pick<CompareContext, "earlierDrift">,
  finding: Finding | null,
): Finding | null {
  if (finding?.severity !== "drift" || earlierDrift) return finding;
  const part = unsafePart(path, facts);
  return part === null ? finding : unsatisfiable("unsafe-path", part);
}

/** Once a part belongs to somebody other than root, no later one may be a link or belong to a third party. */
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
    // Where root alone can change names, a link leads where root wants it.
    if (found.type === "link") return isShared || owner !== "root" ? directory : null;
    const mode = Number.parseInt(found.mode, 8);
    // What an ACL gives at most is what these bits say of the group, whichever that is.
    isShared ||= owner !== "root" || (mode & 0o022) !== 0;
  }
  return null;
}
