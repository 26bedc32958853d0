import type { FileContent } from "../../model/file-content.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { ResourceFinding, ResourceSpec } from "../contract.ts";
import { isCreatedOnly } from "./declared-path.ts";
import { partAttributesOf } from "./part-attributes.ts";
import type { OwnedPath } from "./path-comparison.ts";
import { WRONG_KIND } from "./replaced-kind.ts";
import { removeTree } from "./tree-operations.ts";

/**
 * Returns the operations that write or remove a regular file. Attribute changes also write a new file, because the
 * directory's owner could swap the old file, and the rollback needs it unchanged. An ACL is kept if it agrees with the
 * declared mode.
 */
export function fileOperations(
  spec: ResourceSpec & OwnedPath & { readonly validate?: string | undefined },
  content: FileContent | null,
  finding: ResourceFinding,
  facts: NodeFacts,
): readonly NodeOperation[] {
  const { path, mode, owner, group, validate } = spec;
  if (finding.verb === "remove") return [{ do: "remove-file", path }];
  if (content === null) throw new Error(`${spec.id} has no content to write`);

  const onlyNew = isCreatedOnly(spec);
  const keepsAcl = facts.paths.get(path)?.found?.acl !== undefined && !finding.reasons.includes("acl");
  const inPlace = partAttributesOf(spec)?.keepsInode === true && facts.paths.get(path)?.found?.type === "file";
  const more = { ...(onlyNew ? { onlyNew } : {}), ...(inPlace ? { inPlace } : {}), ...(keepsAcl ? { keepsAcl } : {}) };
  return [
    ...(finding.reasons.includes(WRONG_KIND) ? [removeTree({ path })] : []),
    { do: "write-file", path, content, mode, owner, group, ...more, ...(validate === undefined ? {} : { validate }) },
  ];
}
