import { cached } from "../../kit/cached.ts";
import { RESOURCE_TYPES } from "../../model/node/drift-item.ts";
import { resourceName } from "../../model/node/resource-name.ts";
import type { ResourceSpec } from "../../resources/contract.ts";
import type { IndexedResource } from "../roles/read-resource.ts";
import { diagnosticAtEntry, type ResourceRule } from "./rule.ts";

/** Checks that resource ids are unique within a role, because drift reports, `restart_on` and markers refer to them. */
export const checkResourceIds: ResourceRule = ({ roles }) =>
  roles.flatMap((entry) => {
    const firstById = new Map<string, IndexedResource>();
    return entry.value.resources.flatMap((resource) => {
      const { spec } = resource.declared;
      const first = cached(firstById, spec.id, () => resource);
      if (first === resource) return isMisleading(spec) ? misled(entry, resource.index, spec) : [];

      return diagnosticAtEntry(entry, ["resources", resource.index, "id"], {
        code: "duplicate-id",
        message: `the id ${spec.id} is already used by resource ${first.index + 1} of this role`,
        hint: "Remove one of the two, give one an id: of its own, or say with only: which nodes each is for.",
      });
    });
  });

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
