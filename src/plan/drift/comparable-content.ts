import type { FileContent } from "../../model/file-content.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { secretPlaceholder } from "../../model/secret/secret-placeholder.ts";
import type { Declared } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import type { DriftEntry } from "./drift.ts";

/** An item that changes the content of a file which people may see. */
export interface ComparableContent {
  readonly role: string;
  readonly resource: string;
  readonly path: string;
  /** null: the file is to go. */
  readonly declared: FileContent | null;
  /** null: there is no file yet. */
  readonly onNode: {
    readonly size: number;
    /** Null when it was not asked. */
    readonly sha256: string | null;
  } | null;
  /** Why nobody is shown what the node has, in one line; null: nothing speaks against it so far. */
  readonly hidden: string | null;
}

/**
 * What `--diff` is about: items that write or remove a regular file. What only changes its mode or owner has no other content.
 * What git shows to everybody is never withheld: a line that looks like a secret must not hide the others (DESIGN §6).
 * `isImagined`: the node was made from git alone, so that this holds for what it has too.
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
    const path = type.shownPath?.(resource.spec);
    if (path === undefined || !["write", "remove"].includes(finding.verb)) return [];
    const found = facts.paths.get(path)?.found ?? null;
    if (found !== null && found.type !== "file") return [];
    const declared = type.shownContent?.(resource, facts) ?? (finding.verb === "write" ? asInGit(resource) : null);
    // The rest of an edited file is the node's, and may be secret. Only a simulated one is shown.
    if (type.editsPath === true && !isSimulated) return editedPart(role.name, resource, path);
    const mayHoldSecrets = before.has(path) || canHoldSecrets(resource);
    return {
      role: role.name,
      resource: resource.spec.id,
      path,
      declared,
      onNode: found === null ? null : { size: found.size, sha256: found.sha256 },
      hidden: isSimulated || found === null ? null : whyHidden(mayHoldSecrets, found.mode, resource),
    };
  });
}

function editedPart(role: string, resource: Declared, path: string): ComparableContent[] {
  const declared = asInGit(resource);
  const hidden = "only a part of the file is managed";
  return declared === null ? [] : [{ role, resource: resource.spec.id, path, declared, onNode: null, hidden }];
}

function canHoldSecrets({ marked, spec }: Declared): boolean {
  return marked !== undefined || resourceType(spec.type).secretRefs !== undefined;
}

function whyHidden(mayHoldSecrets: boolean, mode: string, resource: Declared): string | null {
  return mayHoldSecrets ? "it may hold secrets" : hiddenByMode(mode, resource);
}

/** With secrets by reference, also where the run knows them. */
function asInGit(resource: Declared): FileContent | null {
  const type = resourceType(resource.spec.type);
  if (type.secretRefs === undefined || type.bind === undefined) return resource.content;
  const secrets = { valueOf: secretPlaceholder, hash: () => "hidden" };
  return type.bind(resource, { secrets, scope: new Map() }).content;
}

/** Where this node got an environment file before, and now is to get something else. */
function pathsWithSecrets({ owned }: NodeFacts): ReadonlySet<string> {
  const secret = owned.resources.filter(({ type }) => resourceType(type).secretRefs !== undefined);
  return new Set(secret.flatMap(({ removal }) => removal?.path ?? []));
}

/** As it is with keys and passwords: neither its group nor anybody else may read it, now or as declared. */
function hiddenByMode(onNode: string, { spec }: Declared): string | null {
  const modes = [onNode, ...("mode" in spec ? [String(spec.mode)] : [])];
  const isPrivate = modes.some((mode) => (Number.parseInt(mode, 8) & 0o044) === 0);
  return isPrivate ? "only its owner can read it" : null;
}
