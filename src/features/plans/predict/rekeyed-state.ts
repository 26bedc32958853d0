import type { DesiredState } from "../../../desired/desired-state.ts";
import { mapSecretReferences } from "../../../desired/roles/secret-revisions.ts";
import { cached } from "../../../kit/cached.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlanFinding } from "../../../model/document/plan-document.ts";
import { revisionOf, secretFile } from "../../../model/secret/managed-secret.ts";
import { readRekeyedSecrets, rekeyedReference } from "../../../model/secret/rekeyed-secrets.ts";
import type { Assignment } from "../../../units/contract.ts";
import { comparedAssignmentsOf, type PinnedState } from "../../../units/index.ts";

/** Returns an earlier state with its digests, in which each secret that `head` has only encrypted again has head's revision. */
export function withRekeyedSecrets(earlier: DesiredState, head: DesiredState): PinnedState {
  if (listRekeyedSince(earlier, head).length === 0) return earlier;

  const rekeyed = readRekeyedSecrets(head.secretFiles);
  const revised = new Map<Assignment, Assignment>();
  const revise = (role: Assignment): Assignment =>
    cached(revised, role, () => ({
      ...role,
      resources: role.resources.map((resource) =>
        mapSecretReferences(resource, (reference) => rekeyedReference(reference, rekeyed)),
      ),
    }));

  const pinned = new Map(earlier.nodes.map((node) => [node.name, comparedAssignmentsOf(node, earlier).map(revise)]));
  return { ...earlier, pinned };
}

export function rekeyWarnings(base: DesiredState | undefined, head: DesiredState): readonly PlanFinding[] {
  const names = base === undefined ? [] : listRekeyedSince(base, head);
  if (names.length === 0) return [];

  const message = `${abbreviateList(names)} ${names.length === 1 ? "is" : "are"} only encrypted again, so nothing restarts unless a value differs`;
  const hint = "The run compares the values first, and changes no node if one differs.";
  return [{ code: "rekeyed", message, hint, file: null, line: null }];
}

function listRekeyedSince({ secretFiles }: DesiredState, head: DesiredState): readonly string[] {
  return [...readRekeyedSecrets(head.secretFiles).values()]
    .filter(({ name, earlier }) => earlier.includes(revisionOf(secretFiles.get(secretFile(name))?.sha256 ?? "")))
    .map(({ name }) => `age:${name}`);
}
