import { compareText } from "../../../kit/compare-text.ts";
import type { TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { FleetVariables } from "./fleet-variables.ts";
import { isSameJson } from "./values.ts";

const GROUP_NAMES =
  "{{ groups | dict2items | selectattr('value', 'contains', inventory_hostname | default(node.name)) | map(attribute='key') | reject('eq', 'all') | sort }}";

/** Returns `groups` and `group_names`, if a role reads them. They follow the labels of the roster, so only their order is stored. */
export function membershipVariables(fleet: FleetVariables): TemplateValueMap {
  if (!fleet.readsMembership) return {};

  const { hosts, nodes, nodeNames, groups } = fleet.inventory;
  const nodeOf = (host: string): string => nodeNames.get(host) ?? host;
  const imported = new Set(nodes.map(({ name }) => name));
  const outsiders = new Set(hosts.map(({ name }) => name).filter((host) => !imported.has(nodeOf(host))));

  const listOrder = (group: string): readonly string[] => {
    const members = fleet.membersOf(group);
    const byName = members.filter((host) => !outsiders.has(host)).sort((a, b) => compareText(nodeOf(a), nodeOf(b)));
    return isSameJson(members, byName) ? [] : members;
  };
  const parameters = outsiders.size === 0 ? "inventory_order" : "inventory_order, inventory_outsiders";
  return {
    groups: `{{ nodes('all') | inventory_groups(${parameters}) }}`,
    ...(fleet.used.has("group_names") && { group_names: GROUP_NAMES }),
    inventory_order: Object.fromEntries([...groups.keys()].map((group) => [group, listOrder(group)])),
    ...(outsiders.size > 0 && { inventory_outsiders: [...outsiders] }),
  };
}
