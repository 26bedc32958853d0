import { withoutRevision } from "../model/secret/managed-secret.ts";
import { backupSettingsOf } from "../resources/backup/backup-spec.ts";
import type { DeclaredResource } from "../resources/contract.ts";
import { secretRefsOf } from "../resources/marked-secrets.ts";
import { followsRotation } from "../resources/sets-secret.ts";

/** A role that uses a secret, with the units that it names in `after` or `requires`. */
export interface SecretUser {
  readonly id: string;
  readonly predecessors: readonly string[];
}

/** A `setter` gives the secret its new value, as a database does, and its `client`s present it. */
export type SharingPart = "setter" | "client" | "undeclared";

/** Returns a role's part among the roles that use one secret. Only the order that they declare says it. */
export function partInSharing(user: SecretUser, users: readonly SecretUser[]): SharingPart {
  if (users.some(({ id }) => user.predecessors.includes(id))) return "client";
  return users.some(({ predecessors }) => predecessors.includes(user.id)) ? "setter" : "undeclared";
}

/** Lists the secrets whose new value a resource has to get together with other roles. Each backup has its own repository. */
export function listOrderedSecrets(resource: DeclaredResource, independent: readonly string[]): readonly string[] {
  if (backupSettingsOf(resource.spec) !== null) return [];
  return secretRefsOf(resource).filter(
    (reference) => followsRotation(resource, reference) && !independent.includes(withoutRevision(reference)),
  );
}

/** Names the two ways to declare how a secret is shared. */
export function describeSharingAnswers(secret: string): string {
  const order = "if one role sets it, name that role in rollout.after of the others";
  return `${order}; if each can change by itself, add ${secret} to secrets.independent in roster/fleet.yaml`;
}
