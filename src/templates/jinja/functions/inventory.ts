import { buildInventoryGroups, type InventoryMember } from "../../../model/inventory-groups.ts";
import type { TemplateValue } from "../value.ts";
import { asList, asMap, type FunctionTable } from "./signature.ts";

export const INVENTORY_FUNCTIONS: FunctionTable = {
  inventory_groups: {
    parameters: ["order", "outsiders"],
    run(nodes, order = {}, outsiders = []) {
      const listed = Object.entries(asMap(order)).map(([group, hosts]) => [group, asNames(hosts)]);
      return buildInventoryGroups(asList(nodes).map(asMember), Object.fromEntries(listed), asNames(outsiders));
    },
  },
};

function asNames(value: TemplateValue): readonly string[] {
  return asList(value).map(String);
}

function asMember(node: TemplateValue): InventoryMember {
  const { name, labels = {}, vars = {} } = asMap(node);
  return { name: String(name), host: String(asMap(vars).inventory_hostname ?? name), labels: asMap(labels) };
}
