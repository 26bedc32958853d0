import { once } from "../../kit/cached.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { publishedSecretProblems } from "../../resources/published-secrets.ts";
import { roleNamesOf } from "../roles/roles-of.ts";
import { diagnosticAtEntry, nodesByRole, type ResourceRule, type ResourceView } from "./rule.ts";

/** Finds the secrets that every account can read. A unit may get them from a file of any role of its node. */
export const checkPublishedSecrets: ResourceRule = (view) =>
  view.roles.flatMap((entry) => {
    const neighbors = once(() => listResourcesBeside(entry.stem, view));
    return entry.value.resources.flatMap(({ index, declared }) =>
      publishedSecretProblems(declared, neighbors).map(({ key, ...problem }) =>
        diagnosticAtEntry(entry, ["resources", index, ...(key === "" ? [] : [key])], problem),
      ),
    );
  });

/** Lists the resources of a role, and of the roles that share a node with it. */
function listResourcesBeside(role: string, view: ResourceView): readonly DeclaredResource[] {
  const nodes = nodesByRole(view).get(role) ?? [];
  const names = new Set([role, ...nodes.flatMap(({ value }) => roleNamesOf(value, view.names.roles))]);
  return view.roles
    .filter(({ stem }) => names.has(stem))
    .flatMap(({ value }) => value.resources.map(({ declared }) => declared));
}
