import type { FileContent } from "../../model/file-content.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { secretPlaceholder } from "../../model/secret/secret-placeholder.ts";
import type { BoundResource, DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredAttributes } from "../../resources/paths/declared-path.ts";
import { partAttributesOf } from "../../resources/paths/part-attributes.ts";
import type { DriftEntry } from "./drift.ts";

/** A drift item that changes the content of a file, for which a diff may be shown. */
export interface ComparableContent {
  readonly role: string;
  readonly resource: string;
  readonly path: string;
  /** The declared content, or null if the file is to be removed. */
  readonly declared: FileContent | null;
  /** The file on the node, or null if it does not exist yet. */
  readonly onNode: {
    readonly size: number;
    /** The file's hash, or null if it was not queried. */
    readonly sha256: string | null;
  } | null;
  /** A one-line reason why the node's content must not be shown, or null if none is known yet. */
  readonly hidden: string | null;
  /** What is shown in place of hidden content, if the type can say where it differs. */
  readonly masked?: string | null | undefined;
}

/**
 * Selects the items that `--diff` covers: those that write or remove a regular file. Content from git is never
 * withheld, since one secret-like line must not hide the rest from review. With `isSimulated`, the node's content also
 * comes from git.
 */
export function comparableContents(
  entries: readonly DriftEntry[],
  facts: NodeFacts,
  isSimulated: boolean,
): ComparableContent[] {
  const before = pathsWithSecrets(facts);
  return entries.flatMap(({ role, resource: bound, finding }) => {
    const resource = bound.shown ?? bound;
    const type = resourceType(resource.spec.type);
    const path = type.diff?.path(resource.spec);
    if (path === undefined || !changesContent(resource, finding)) return [];

    const found = facts.paths.get(path)?.found ?? null;
    if (found !== null && found.type !== "file") return [];

    const declared = type.diff?.content?.(resource, facts) ?? (finding.verb === "write" ? asInGit(resource) : null);
    // The rest of an edited file belongs to the node and may be secret, so it is shown only for a simulated node.
    if (type.edits !== undefined && !isSimulated) return editedPart(role.name, resource, path);

    const hidden = isSimulated || found === null ? null : whyHidden(before.has(path), found.mode, resource);
    return {
      role: role.name,
      resource: resource.spec.id,
      path,
      declared,
      onNode: found === null ? null : { size: found.size, sha256: found.sha256 },
      hidden,
      masked: hidden && type.diff?.maskedContent?.(resource, finding, facts),
    };
  });
}

/** A resource that runs packed files also replaces their listing on the node. */
function changesContent({ files }: DeclaredResource, { verb }: DriftEntry["finding"]): boolean {
  return verb === "write" || verb === "remove" || (verb === "run" && files !== undefined);
}

function editedPart(role: string, resource: DeclaredResource, path: string): ComparableContent[] {
  const declared = asInGit(resource);
  const hidden = "only a part of the file is managed";
  return declared === null ? [] : [{ role, resource: resource.spec.id, path, declared, onNode: null, hidden }];
}

/** Returns true if a file's declaration has secrets, or if rollcall once wrote an environment file at its path. */
export function mayHoldSecrets(resource: BoundResource, path: string, facts: NodeFacts): boolean {
  return canHoldSecrets(resource.shown ?? resource) || canHoldSecrets(resource) || pathsWithSecrets(facts).has(path);
}

function canHoldSecrets({ marked, spec }: DeclaredResource): boolean {
  return (
    marked !== undefined ||
    partAttributesOf(spec)?.isPrivate === true ||
    resourceType(spec.type).binding?.secretRefs !== undefined
  );
}

function whyHidden(hasHeldSecrets: boolean, mode: string, resource: DeclaredResource): string | null {
  return hasHeldSecrets || canHoldSecrets(resource) ? "it may hold secrets" : hiddenByMode(mode, resource);
}

/** Returns a resource's content with placeholders for its secrets, even if the run knows their values. */
function asInGit(resource: DeclaredResource): FileContent | null {
  const { binding } = resourceType(resource.spec.type);
  if (binding?.secretRefs === undefined) return resource.content;
  const secrets = { valueOf: secretPlaceholder, hash: () => "hidden" };
  return binding.bind(resource, { secrets, node: { name: "", address: "" } }).content;
}

/** Returns the paths at which rollcall wrote an environment file, which may still contain secrets. */
function pathsWithSecrets({ owned }: NodeFacts): ReadonlySet<string> {
  const secret = owned.resources.filter(({ type }) => resourceType(type).binding?.secretRefs !== undefined);
  return new Set(secret.flatMap(({ removal }) => removal?.path ?? []));
}

/** Hides a file that only its owner can read, now or as declared, because such files usually hold keys or passwords. */
function hiddenByMode(onNode: string, { spec }: DeclaredResource): string | null {
  const modes = [onNode, declaredAttributes(spec).mode ?? onNode];
  const isPrivate = modes.some((mode) => (Number.parseInt(mode, 8) & 0o044) === 0);
  return isPrivate ? "only its owner can read it" : null;
}
