import { RESOURCE_TYPES } from "../../model/node/drift-item.ts";
import { resourceName } from "../../model/node/resource-name.ts";
import type { ResourceSpec } from "../../resources/contract.ts";
import type { IndexedResource } from "../roles/read-role.ts";
import { diagnosticAtEntry, nodesByRole, nodesWithBothResources, type ValidationRule } from "./rule.ts";

/**
 * Checks that resource ids are unique within a role, because drift reports, `restart_on` and markers refer to them. Two
 * resources may share an id if `only` keeps them on different nodes.
 */
export const checkResourceIds: ValidationRule = (draft) => {
  let nodes: ReturnType<typeof nodesByRole> | null = null;
  return draft.roles.flatMap((entry) => {
    const known = new Map<string, IndexedResource[]>();
    return entry.value.resources.flatMap((resource) => {
      const { spec } = resource.declared;
      const { id } = spec;
      const misleading = () => (isMisleading(spec) ? misled(entry, resource.index, spec) : []);
      const others = known.get(id);
      if (others === undefined) {
        known.set(id, [resource]);
        return misleading();
      }

      const before = others.find(({ declared }) => {
        if (declared.only === undefined || resource.declared.only === undefined) return true;
        nodes ??= nodesByRole(draft);
        return nodesWithBothResources([declared, resource.declared], nodes.get(entry.stem) ?? [], draft).length > 0;
      });
      others.push(resource);
      if (before === undefined) return misleading();

      return diagnosticAtEntry(entry, ["resources", resource.index, "id"], {
        code: "duplicate-id",
        message: `the id ${id} is already used by resource ${before.index + 1} of this role`,
        hint: "Remove one of the two, give one an id: of its own, or say with only: which nodes each is for.",
      });
    });
  });
};

function misled(entry: Parameters<typeof diagnosticAtEntry>[0], index: number, spec: ResourceSpec) {
  return diagnosticAtEntry(entry, ["resources", index, "id"], {
    code: "misleading-id",
    message: `the id ${spec.id} names another thing than ${resourceName(spec, spec)}`,
    hint: "Leave it out, or choose one that does not begin with a type.",
  });
}

/** Detects an id that looks like the default id of another resource, such as `file:/etc/motd` for an SSH key. */
function isMisleading(spec: ResourceSpec): boolean {
  const { id } = spec;
  const hasTypePrefix = RESOURCE_TYPES.some((type) => id.startsWith(`${type}:`));
  return hasTypePrefix && id !== resourceName(spec, { ...spec, user: undefined });
}
