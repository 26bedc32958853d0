import { compareText } from "../kit/compare-text.ts";
import { toValidName } from "./valid-name.ts";

/** A node as an Ansible inventory sees it. */
export interface InventoryMember {
  readonly name: string;
  /** Its name in the inventory. */
  readonly host: string;
  readonly labels: Readonly<Record<string, unknown>>;
}

type HostsByGroup = Readonly<Record<string, readonly string[]>>;

/**
 * Returns Ansible's `groups`, in which a node belongs to each of its labels with the value `yes`. `order` has the spelling of
 * the groups, and the hosts that come first in each. Of those that are no such node, only the `outsiders` stay.
 */
export function buildInventoryGroups(
  nodes: readonly InventoryMember[],
  order: HostsByGroup,
  outsiders: readonly string[] = [],
): HostsByGroup {
  const sorted = nodes.toSorted((one, other) => compareText(one.name, other.name));
  const known = new Set(["all", ...Object.keys(order)]);
  const knownLabels = new Set([...known].map(toValidName));
  const labels = sorted.flatMap(({ labels }) => Object.keys(labels).filter((label) => labels[label] === "yes"));
  const added = new Set(labels.filter((label) => !knownLabels.has(label)).sort());

  const listHosts = (group: string): readonly string[] => {
    const label = toValidName(group);
    const members = sorted.filter(({ labels }) => group === "all" || labels[label] === "yes").map(({ host }) => host);
    const staying = new Set([...members, ...outsiders]);
    const listed = Object.hasOwn(order, group) ? (order[group] ?? []) : [];
    return [...new Set([...listed.filter((host) => staying.has(host)), ...members])];
  };
  return Object.fromEntries([...known, ...added].map((group) => [group, listHosts(group)]));
}
