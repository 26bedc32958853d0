import type { DesiredState } from "../../../desired/desired-state.ts";
import { hasUnlistedReader } from "../../../desired/secret-readers.ts";
import type { ObservedNode } from "../../../engine/node/observe-node.ts";
import { MAX_INLINE_BYTES } from "../../../model/file-content.ts";
import { managedSecret, RECIPIENTS_FILE } from "../../../model/secret/managed-secret.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { mapResourceStrings, secretRefsOf } from "../../../resources/marked-secrets.ts";
import { publishedSecretProblems } from "../../../resources/published-secrets.ts";

/** A deployed secret that others can read: every account of its node, every reader of the repository, or a former reader of secrets. */
export interface ExposedSecret {
  readonly node: string;
  readonly unit: string;
  readonly detail: string;
}

/** Finds them in the roles that the audit has compared, and that the node has been given. */
export function findExposedSecrets(
  { work }: ObservedNode,
  { plaintextVariables = [], secretFiles }: DesiredState,
  { states }: Pick<ObservedState, "states">,
): readonly ExposedSecret[] {
  const node = work.node.name;
  const markers = states.get(node)?.markers ?? [];
  const deployed = work.everyRole
    .filter(({ unit }) => work.roles.some((role) => role.unit === unit))
    .filter(({ unit }) =>
      markers.some((marker) => marker.unit === unit && marker.proved && marker.result !== "released"),
    );

  const neighbors = () => work.everyRole.flatMap(({ resources }) => resources);

  return deployed.flatMap(({ unit, resources }) => {
    const published = resources.flatMap((resource) =>
      publishedSecretProblems(resource, neighbors).map(({ message }) => `${resource.spec.id}: ${message}`),
    );
    const committed = plaintextVariables
      .filter(({ value }) => resources.some((resource) => hasValue(resource, value)))
      .map(({ file, key }) => `every reader of the repository can read ${key} in ${file}`);
    const stored = new Set(
      resources.flatMap(secretRefsOf).flatMap((reference) => managedSecret(reference)?.name ?? []),
    );
    const misencrypted = [...stored]
      .filter((name) => hasUnlistedReader(secretFiles, name))
      .map((name) => `a key that ${RECIPIENTS_FILE} does not list can read age:${name}, so give it a new value`);
    return [...published, ...committed, ...misencrypted].map((detail) => ({ node, unit, detail }));
  });
}

function hasValue(resource: DeclaredResource, value: string): boolean {
  const isStreamed = (resource.content?.size ?? 0) > MAX_INLINE_BYTES;
  let isFound = false;
  mapResourceStrings(isStreamed ? { ...resource, content: null } : resource, (text) => {
    isFound ||= text.includes(value);
    return text;
  });
  return isFound;
}
