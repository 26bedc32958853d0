import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { type DeclaredHashes, RULES } from "../../model/observed/rollback-events.ts";
import { ownerOf } from "../../model/unit.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { nodeTemplateScope } from "../../templates/node-scope.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import { digestWithoutSecretRevisions } from "../../units/node-digest.ts";
import { rulesKey } from "../waves/role-versions.ts";

/** One resource in the version that a rollback restores, and in the one that it leaves. Either may lack it. */
export interface ResourcePair {
  readonly id: string;
  readonly earlier: DeclaredResource | undefined;
  readonly later: DeclaredResource | undefined;
  readonly isChanged: boolean;
}

/** Pairs the resources of two versions, each of which has the variables of its own commit. A stack changes with its files. */
export function pairResources(earlier: Assignment, later: Assignment): readonly ResourcePair[] {
  const byId = ({ resources }: Assignment): ReadonlyMap<string, DeclaredResource> =>
    new Map(resources.map((one) => [one.spec.id, one]));
  const digestIn = ({ scope = new Map() }: Assignment, resource: DeclaredResource | undefined): string | undefined =>
    resource && stableJson([digestWithoutSecretRevisions(resource, scope), resource.spec.derived ?? null]);
  const [before, after] = [byId(earlier), byId(later)];
  return [...new Set([...before.keys(), ...after.keys()])].map((id) => ({
    id,
    earlier: before.get(id),
    later: after.get(id),
    isChanged: digestIn(earlier, before.get(id)) !== digestIn(later, after.get(id)),
  }));
}

/** Hashes what a desired state declares of these resources, for those of the nodes that have the role. */
export function hashDeclared(
  state: DesiredState,
  unit: string,
  nodes: readonly Node[],
  changed: readonly string[],
): DeclaredHashes {
  const ids = new Set(changed);
  const role = state.roles.get(ownerOf(unit));
  const hash = (value: unknown): string => sha256Hex(stableJson(value)).slice(0, 16);
  const rules = ids.has(RULES) ? [rulesKey(role)] : [];
  return nodes.flatMap((node) => {
    const assignment = assignmentIn(state, unit, node.name);
    if (assignment === undefined) return [];
    const scope = nodeTemplateScope(node);
    const own = assignment.resources.filter(({ spec }) => ids.has(spec.id));
    return {
      node: node.name,
      resources: hash([...own.map((one) => digestWithoutSecretRevisions(one, scope)).sort(), ...rules]),
      inputs: hash([role?.digest, role?.byNode?.get(node.name)?.rendering?.cohort ?? "", node.vars]),
    };
  });
}
