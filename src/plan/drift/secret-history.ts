import { sha256Hex } from "../../kit/digest.ts";
import { parseJson } from "../../kit/parse-json.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { NodeQueries } from "../../model/node/node-query.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { STALE_SECRET, withoutRevision } from "../../model/secret/managed-secret.ts";
import { secretPlaceholder } from "../../model/secret/secret-placeholder.ts";
import { textContent } from "../../model/text-content.ts";
import type { BoundResource, DeclaredResource, ResourceFinding } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { heldSecretRefsOf } from "../../resources/marked-secrets.ts";

// Observed state must not contain hashes of secrets, so each node keeps them in one root-only file per path or command,
// written and rolled back together with it. This history distinguishes a rotation from a manual edit, and a new value
// from an old one.

interface History {
  readonly v: 1;
  /** Short hashes of the values received, oldest first, keyed by resource and secret reference. */
  readonly values: Readonly<Record<string, readonly string[]>>;
  /** A salted hash of the file as it was when this history began, or null if there was no file. */
  readonly before: string | null;
}

const EMPTY: History = { v: 1, values: {}, before: null };
const KEPT = 20;

export function secretHistoryPath(pathOrId: string): string {
  return `${STATE_DIRECTORY}/secrets-${sha256Hex(pathOrId).slice(0, 24)}`;
}

export function historySubjectOf({ spec }: DeclaredResource): string {
  return resourceType(spec.type).diff?.path(spec) ?? spec.id;
}

export function historyQueries(resource: DeclaredResource): NodeQueries {
  return heldSecretRefsOf(resource).length === 0
    ? NO_QUERIES
    : { ...NO_QUERIES, texts: [secretHistoryPath(historySubjectOf(resource))] };
}

function readHistory(resource: DeclaredResource, facts: NodeFacts): History | "newer" | null {
  const bytes = facts.texts.get(secretHistoryPath(historySubjectOf(resource)));
  const found = (bytes ? parseJson(new TextDecoder().decode(bytes)) : null) as Partial<History> | null | undefined;
  if (Number(found?.v) > 1) return "newer";
  return found?.values && Object.values(found.values).every(Array.isArray) ? (found as History) : null;
}

/** Hashes are salted with the machine and the path, so that equal secrets have different hashes. */
export function historySalt(subject: string, { identity }: NodeFacts): string {
  return `${identity.machineId} ${subject}`;
}

export function historyHash(salt: string, text: string): string {
  return sha256Hex(`${salt} ${text}`).slice(0, 12);
}

function shortHash(text: string, resource: DeclaredResource, facts: NodeFacts): string {
  return historyHash(historySalt(historySubjectOf(resource), facts), text);
}

function currentValues(resource: BoundResource, facts: NodeFacts): { reference: string; key: string; hash: string }[] {
  return heldSecretRefsOf(resource).flatMap((reference) => {
    const value = resource.secrets?.valueOf(reference) ?? null;
    if (value === null || value === secretPlaceholder(reference)) return [];
    return {
      reference,
      key: `${resource.spec.id} ${withoutRevision(reference)}`,
      hash: shortHash(value, resource, facts),
    };
  });
}

/** Adds the rotated secrets to a finding, or turns it into an error if a secret would revert to an earlier value. */
export function withSecretHistory(
  finding: ResourceFinding | null,
  resource: BoundResource,
  facts: NodeFacts,
): ResourceFinding | null {
  if (finding === null || finding.verb === "noop" || resource.secrets === undefined) return finding;

  const current = currentValues(resource, facts);
  const history = readHistory(resource, facts) ?? EMPTY;
  if (current.length === 0 || history === "newer") return finding;

  const known = current.filter(({ key }) => history.values[key]?.length);
  const changed = known.filter(({ key, hash }) => history.values[key]?.at(-1) !== hash);
  if (changed.length === 0) {
    const unrecorded = heldSecretRefsOf(resource).filter(
      (other) => !known.some(({ reference }) => reference === other),
    );
    return resourceType(resource.spec.type).binding?.confirmRotation?.(resource.spec, finding, unrecorded) ?? finding;
  }

  const isOriginal = history.before === shortHash(resource.content?.sha256 ?? "", resource, facts);
  const stale = changed
    .filter(({ key, hash }) => isOriginal || history.values[key]?.includes(hash))
    .map(({ reference }) => reference)
    // A secret stored in the repository may revert, because it changes only through a reviewed commit.
    .filter(
      (reference) => reference === withoutRevision(reference) && resource.secrets?.mayRestore?.(reference) !== true,
    );
  if (stale.length > 0) return { verb: "noop", severity: "error", reasons: [STALE_SECRET], params: { rotated: stale } };

  const rotated = changed.map(({ reference }) => withoutRevision(reference));
  return {
    ...finding,
    reasons: [...new Set(["secret-rotated", ...finding.reasons])],
    params: { ...finding.params, rotated },
  };
}

/**
 * Returns the operation that records a resource's secret values in its history. `siblings` that edit the same file
 * share one history.
 */
export function historyOperations(
  resource: DeclaredResource,
  siblings: readonly DeclaredResource[],
  facts: NodeFacts,
): readonly NodeOperation[] {
  const history = currentValues(resource, facts).length === 0 ? "newer" : readHistory(resource, facts);
  if (history === "newer") return [];

  const subject = historySubjectOf(resource);
  const values = { ...history?.values };
  for (const { key, hash } of siblings
    .filter((resource) => historySubjectOf(resource) === subject)
    .flatMap((resource) => currentValues(resource, facts)))
    values[key] = [...(values[key] ?? []).filter((earlier) => earlier !== hash), hash].slice(-KEPT);

  const found = facts.paths.get(subject)?.found?.sha256;
  const text = stableJson({ v: 1, before: found ? shortHash(found, resource, facts) : null, ...history, values });
  if (text === stableJson(history)) return [];

  return [
    {
      do: "write-file",
      path: secretHistoryPath(subject),
      content: textContent(`${text}\n`),
      mode: "0600",
      owner: "root",
      group: "root",
    },
  ];
}
