import type { DesiredState } from "../../../desired/desired-state.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlannedGroup, PlannedItem } from "../../../model/document/plan-document.ts";
import { unitOfOwner } from "../../../model/unit.ts";
import type { Availability } from "../../../plan/waves/availability.ts";
import { listCrossingDrains } from "../../../plan/waves/drain-hosts.ts";
import type { Unit } from "../../../units/contract.ts";

/** Adds the commands that take a group's nodes out of service and put them back. */
export function withDrainItems(group: PlannedGroup, unit: Unit, availability: Availability): PlannedGroup {
  const drains = Map.groupBy(
    group.nodes.flatMap((node) => availability.drained(unit, node).map((role) => ({ role, node }))),
    ({ role }) => role,
  );

  const items = [...drains].flatMap(([role, drained]): PlannedItem[] => {
    const { name, drain } = role;
    const hosts = [...new Set(drained.flatMap(({ node }) => availability.hosts(role, node)))];
    if (drain === undefined || hosts.length === 0) return [];

    // After a rollback, the new command may lack what the change would have brought.
    const fallbacks = drained.flatMap(({ node }) => availability.versions.running(name, node)?.drain?.in ?? []);
    const staysOut =
      unit.id === unitOfOwner(name) &&
      unit.targets.some(({ node, action }) => action === "release" && node === drained[0]?.node);
    const approved = drained.flatMap(({ node }) =>
      availability.hosts(role, node).flatMap((host) => availability.approvedOn(host, role, node).drain ?? []),
    );
    const out = [...new Set([...approved.map((version) => version.out), drain.out])];
    const back = staysOut ? [] : [...new Set([...approved.map((version) => version.in), drain.in, ...fallbacks])];
    const as = drain.on.length === 0 ? "root" : `root on ${abbreviateList(hosts)}`;
    return [
      {
        role: name,
        resource: `drain:${name}`,
        type: "command",
        kind: "change",
        verb: "run",
        params: { on: hosts },
        runs: [
          ...out.map((text) => ({ step: "drain out" as const, text, as })),
          ...back.map((text) => ({ step: "drain in" as const, text, as })),
        ],
        severity: "warn",
        reasons: ["drained"],
        basis: "desired",
        why: staysOut ? "out of service from now on" : "out of service during the change, until it is healthy",
        guarded: false,
        content: null,
      },
    ];
  });
  return items.length === 0
    ? group
    : { ...group, same: sha256Hex(group.same + stableJson(items)), items: [...group.items, ...items] };
}

/** Names each load balancer on which the change runs commands for the nodes of another stage. */
export function crossingDrainNotes(groups: readonly PlannedGroup[], state: DesiredState): readonly string[] {
  const drains = groups.flatMap(({ nodes, items }) =>
    items.filter(({ reasons }) => reasons.includes("drained")).map(({ role }) => ({ role, nodes })),
  );
  if (drains.length === 0) return [];

  return listCrossingDrains(state).flatMap(({ role, host, hostStage, nodes }) => {
    const own = drains.filter((drain) => drain.role === role.name).flatMap((drain) => drain.nodes);
    const drained = nodes.filter((node) => own.includes(node));
    if (drained.length === 0) return [];

    const stage = state.fleet.stages[hostStage]?.name;
    return `the drain of ${abbreviateList(drained)} runs on ${host}, which is in the stage ${stage}; if that balancer does not serve them, set drain.only in the role ${role.name}`;
  });
}

/** Names the nodes for which no other one serves: the last live node is changed in service, and an only one is drained. */
export function lastLiveNotes(
  unit: Unit,
  nodes: readonly string[],
  groups: readonly PlannedGroup[],
  availability: Availability,
): readonly string[] {
  const changed = new Set(groups.filter(({ items }) => items.length > 0).flatMap((group) => group.nodes));
  const changing = nodes.filter((node) => changed.has(node));

  return changing.flatMap((node) => {
    const drained = availability.drained(unit, node);
    const outages = drained
      .filter((role) => availability.isOnlyBackend(role, node))
      .map(({ name }) => `${node} is the only backend of ${unitOfOwner(name)}, so requests fail while it is drained`);

    const spared = availability
      .disturbed(unit, node)
      .filter((role) => availability.isLastLive(role.name, node) && !drained.includes(role))
      .filter((role) => availability.hosts(role, node).some((host) => host !== node))
      .map(({ name }) => {
        const caveat = availability.pool(name, node).length > 1 ? ", unless another is back by then" : "";
        return `${node} is the last live node of ${unitOfOwner(name)}, so it is changed without a drain and requests may fail${caveat}`;
      });
    return [...outages, ...spared];
  });
}
