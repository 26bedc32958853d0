import type { Board } from "../../model/document/board.ts";
import { formatNodeNames } from "../../output/text/node-names.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import type { UpgradeSummary } from "../../plan/upgrades/upgrade-of-unit.ts";

type Group = NonNullable<Board["groups"]>[number];

/** Describes a group's state and order, as in `running: parcel:api-2, then parcel:db-2`. */
export function describeGroup({ state, order }: Group): string {
  return `${state.replace("_", " ")}: ${order.join(", then ")}`;
}

/** Names what an upgrade installs, as in `api 2.0.0`. */
export function describeUpgrade({ profile, version }: UpgradeSummary): string {
  return `${profile} ${escapeUnprintable(version)}`;
}

/** Returns a line for each group, and then one for each service. */
export function upgradeLines(board: Board): readonly string[] {
  const groups = (board.groups ?? []).map((group) => `group ${group.id} ${describeGroup(group)}`);
  return [...groups, ...serviceLines(board)];
}

/** Returns a line for each service, as in `service api: 1.0.0 on n3, 2.0.0 on n1 n2`. */
export function serviceLines({ services = [] }: Board): readonly string[] {
  return [...Map.groupBy(services, ({ profile }) => profile)].map(([profile, those]) => {
    const versions = those.map(({ version, nodes }) => `${escapeUnprintable(version)} on ${formatNodeNames(nodes)}`);
    return `service ${profile}: ${versions.join(", ")}`;
  });
}
