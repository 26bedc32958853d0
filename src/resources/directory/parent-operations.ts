import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { FILE_FUNCTIONS } from "../../shell/functions/files.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { renderOperation } from "../../shell/operations/index.ts";
import { quote } from "../../shell/text.ts";
import { makeDirectory, removeDirectory } from "../../simulation/files/file-operations.ts";
import type { OwnedPath } from "../paths/path-comparison.ts";
import { pathExistsOnNode } from "../paths/path-comparison.ts";
import { directoriesAbove } from "../paths/unsafe-path.ts";

interface Parent {
  readonly path: string;
  /**
   * The child's path. It keeps identical rollback steps from being merged, so that a shared parent is removed after its
   * last child.
   */
  readonly child: string;
}

/** Creates the directories above a path that do not exist yet, outermost first. */
export function parentOperations(child: OwnedPath, facts: NodeFacts): readonly NodeOperation[] {
  return directoriesAbove(child.path)
    .filter((path) => !pathExistsOnNode(path, facts))
    .map((path) => makeParent({ path, mode: child.mode, owner: child.owner, group: child.group, child: child.path }));
}

/** Creates a parent directory, unless an earlier step has created it since the node was read. */
const makeParent = defineOperation<OwnedPath & Parent>("make-parent", {
  shell: (parent) =>
    `[ ! -d ${quote(parent.path)} ] || return 0\n${renderOperation({ do: "make-directory", ...parent })}`,
  functions: [FILE_FUNCTIONS],
  simulate: (node, parent) =>
    node.files.follow(parent.path)?.type === "directory"
      ? null
      : makeDirectory(node, { do: "make-directory", ...parent }),
  inverse: ({ path, child }) => [{ phase: "path", operation: removeEmptyParent({ path, child }) }],
  flush: "itself",
});

const removeEmptyParent = defineOperation<Parent>("remove-empty-parent", {
  shell: ({ path }) => `[ -n "$(find ${quote(path)} -maxdepth 0 -type d -empty 2>/dev/null)" ] || return 0
${renderOperation({ do: "remove-directory", path })}`,
  functions: [FILE_FUNCTIONS],
  simulate: (node, { path }) => (node.files.isEmpty(path) ? removeDirectory(node, path) : null),
  inverse: () => [],
});
