import { directoryOf } from "../../kit/paths.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { NodeQueries } from "../../model/node/node-query.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { textContent } from "../../model/text-content.ts";
import { putDirectories } from "../../simulation/files/file-operations.ts";
import { putFileWithUnknownContent } from "../../simulation/from-report.ts";
import type { MemoryNode } from "../../simulation/memory-node.ts";
import type { CompareContext, ObservedResourceState, ResourceFinding } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import type { ReasonDoc } from "../resource-docs.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import type { OwnedPath } from "./path-comparison.ts";
import {
  compareAbsentFile,
  differingAttributes,
  missingParentFinding,
  nonRegularFileFinding,
} from "./path-comparison.ts";
import {
  ATTRIBUTE_REASONS,
  FILE_REMOVAL_REASONS,
  MISSING_REASON,
  NOT_OBSERVED,
  PATH_IS_DIRECTORY_REASON,
  PATH_OBSTACLES,
} from "./path-docs.ts";
import { directoryQueries } from "./unsafe-path.ts";

/** A regular file that a resource owns, with its declared or generated content. */
export interface RegularFile extends OwnedPath {
  /** The file's content, or null if the file must not exist. */
  readonly content: FileContent | null;
}

/**
 * Describes a world-readable file owned by root with the given text. A null text means that the file must not exist.
 */
export function generatedFile(path: string, text: string | null): RegularFile {
  return { path, content: text === null ? null : textContent(text), mode: "0644", owner: "root", group: "root" };
}

/** Returns the queries for a path and its ancestor directories. */
export function pathQueries(
  path: string,
  wanted: { readonly hash?: boolean; readonly entries?: boolean } = {},
): NodeQueries {
  return { ...NO_QUERIES, paths: [{ path, hash: false, entries: false, ...wanted }, ...directoryQueries(path)] };
}

export function observePath(path: string, facts: NodeFacts): ObservedResourceState | null {
  const found = facts.paths.get(path)?.found;
  if (found === undefined) return { exists: null };
  if (found === null) return null;
  const { type, mode, owner, group, target } = found;
  return { exists: true, type, mode, owner, group, ...(type === "link" ? { target } : {}) };
}

export function compareRegularFile(
  file: OwnedPath & { readonly content: Pick<FileContent, "sha256"> | null },
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const { path, content } = file;
  const found = facts.paths.get(path)?.found;
  if (found === undefined) return unsatisfiableFinding("not-observed");
  if (content === null) return compareAbsentFile(found);
  if (found === null) return missingParentFinding(path, facts, context) ?? driftFinding("write", ["missing"]);
  const reasons = [...(found.sha256 === content.sha256 ? [] : ["content"]), ...differingAttributes(file, found)];
  return nonRegularFileFinding(found) ?? (reasons.length === 0 ? null : driftFinding("write", reasons));
}

export function putRegularFile({ path, content, mode, owner, group }: RegularFile): NodeOperation {
  return content === null ? { do: "remove-file", path } : { do: "write-file", path, content, mode, owner, group };
}

export function seedRegularFile(node: MemoryNode, path: string, isLeaving: boolean): void {
  if (isLeaving) putFileWithUnknownContent(node, path);
  else putDirectories(node, directoryOf(path));
}

export const REGULAR_FILE_REASONS: readonly ReasonDoc[] = [
  MISSING_REASON,
  { codes: ["content"], severity: "drift", means: "the content differs" },
  ...ATTRIBUTE_REASONS,
  ...FILE_REMOVAL_REASONS,
  PATH_IS_DIRECTORY_REASON,
  ...PATH_OBSTACLES,
  NOT_OBSERVED,
];
