import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { buildInventoryGroups } from "../../model/inventory-groups.ts";
import { isList, isMap } from "../../templates/jinja/value.ts";
import { problemAt } from "../problem-at.ts";
import type { ValidationRule } from "./rule.ts";

/** Refuses a written copy of Ansible's `groups` that the labels of the roster contradict. */
export const checkWrittenGroups: ValidationRule = ({ groups, nodes }) => {
  const layer = groups.find(({ stem }) => stem === "all");
  const written = layer?.value.vars.groups ?? null;
  if (layer === undefined || !isMap(written) || !isList(written.all)) return [];

  const order = Object.fromEntries(
    Object.entries(written).map(([group, hosts]) => [group, isList(hosts) ? hosts.map(String) : []]),
  );
  const members = nodes.map(({ stem, value: { labels, vars } }) => ({
    name: stem,
    host: String(vars.inventory_hostname ?? stem),
    labels,
  }));

  return Object.entries(buildInventoryGroups(members, order, ["localhost", "127.0.0.1"])).flatMap(([group, hosts]) => {
    const listed = new Set(order[group]);
    const differing = [...listed.symmetricDifference(new Set(hosts))];
    return differing.map((host) =>
      problemAt(layer.source, ["vars", "groups"], "key", {
        code: "invalid-value",
        ...ERROR_IF_NEW,
        message: `groups.${group} ${listed.has(host) ? "lists" : "lacks"} ${host}, unlike the roster`,
        hint: `Rename this map to inventory_order, and add groups: "{{ nodes('all') | inventory_groups(inventory_order) }}".`,
      }),
    );
  });
};
