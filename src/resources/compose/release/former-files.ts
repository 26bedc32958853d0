import { isWithin } from "../../../kit/paths.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { StackFileList } from "../../../model/node/stack-change.ts";
import { shippedListDigest } from "../../../model/node/stack-facts.ts";
import type { CompareContext, DeclaredResource, FormerPart } from "../../contract.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";

const NO_CHECKSUM = "0".repeat(64);

/**
 * The node must not compute these checksums, because a service may have edited a file by the time the list is stored. A template
 * gets the one that the check found; if the visit writes it, the node's record of written files has the new one.
 */
export function buildFileList({ spec, checksums }: DeclaredResource<ComposeSpec>, { paths }: NodeFacts): StackFileList {
  const { shipped } = modelOf(spec);
  const checksumOf = (path: string): string => checksums?.[path] ?? paths.get(path)?.found?.sha256 ?? NO_CHECKSUM;
  return { stack: spec.name, files: shipped.map((path) => ({ path, sha256: checksumOf(path) })) };
}

/** Returns whether the node's list of the stack's files differs from its source. */
export function isListOutdated(spec: ComposeSpec, { stacks }: NodeFacts): boolean {
  return stacks?.shipped?.get(spec.name)?.digest !== shippedListDigest(modelOf(spec).shipped);
}

/** The list alone is a reason for a step only when the role changes. */
export function isListDue(spec: ComposeSpec, facts: NodeFacts, { isApplied }: CompareContext): boolean {
  const list = facts.stacks?.shipped?.get(spec.name);
  if (list === undefined || !isListOutdated(spec, facts)) return false;
  return list.digest === null ? isApplied === false : isApplied !== true;
}

/** Returns the files that have left a stack's source and are still in its directory. One that a service mounts by name stays. */
export function formerFiles({ spec }: DeclaredResource<ComposeSpec>, facts: NodeFacts): readonly FormerPart[] {
  const list = facts.stacks?.shipped?.get(spec.name);
  if (list === undefined || spec.state !== "present") return [];
  const used = usedPaths(spec);
  const wasShipped = list.digest === null ? (list.inferred ?? []) : null;
  return [...list.edited]
    .filter(([path]) => isWithin(path, spec.directory) && !used.has(path) && (wasShipped?.includes(path) ?? true))
    .map(([path, isEdited]) => ({ path, isEdited }));
}

/** Returns the paths that a stack ships, reads or mounts by name. */
export function usedPaths(spec: ComposeSpec): ReadonlySet<string> {
  const { shipped, services, variableFiles } = modelOf(spec);
  const mounted = services.flatMap(({ mounts }) => mounts.map(({ source }) => source));
  return new Set([...shipped, ...variableFiles, ...mounted]);
}
