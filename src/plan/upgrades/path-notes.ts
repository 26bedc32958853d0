import { abbreviateList } from "../../kit/text.ts";
import { parseUnit } from "../../model/unit.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import { inheritedConfigs, upgradePathOf } from "../../units/earlier-upgrades.ts";
import type { PlanContext } from "../fleet/plan-context.ts";
import type { BoardCell } from "../status/cell.ts";
import { nodePosition, upgradeVisits } from "./node-position.ts";
import { upgradeHistory } from "./upgrade-history.ts";

/** Adds the versions through which the pending nodes go to an upgrade's notes. A rollback installs none of the others. */
export function withPathNotes(unit: Unit, cells: readonly BoardCell[], context: PlanContext): Unit {
  const { state, observedState, seen } = context;
  const parcel = unit.kind === "upgrade" ? state.parcels.get(parseUnit(unit.id)?.name ?? "") : undefined;
  const change = parcel?.change;
  if (parcel === undefined || change?.kind !== "upgrade") return unit;

  const history = upgradeHistory(change.profile, state, observedState);
  const find = (id: string | undefined) => history.find((upgrade) => upgrade.unit === id || upgrade.parcel.id === id);
  const isRollback = find(unit.id)?.isRolledBack === true;
  const describe = ({ node, action, after = [] }: UnitTarget): string => {
    const path = upgradePathOf(node, change.profile, state);
    if (action === "release")
      return `${change.version} → ${find(path?.previous?.upgrade)?.parcel.change.version ?? "the version in its backup"}`;

    const own = seen.get(node);
    const reported = own?.report?.versions?.[change.profile];
    const running = reported ?? (own && nodePosition(history, upgradeVisits(history, own), undefined).version);
    const start = find(path?.install?.upgrade)?.parcel.change.version;
    const steps = after.flatMap((id) => find(id) ?? []);
    const versions = steps.map(({ parcel, isRolledBack }) => (isRolledBack ? "its rollback" : parcel.change.version));
    const from = start === undefined ? (running ?? "an unknown version") : `starts on ${start}`;
    return [from, ...versions, ...(start === change.version ? [] : [change.version])].join(" → ");
  };

  const pending = unit.targets.filter(
    ({ action }, index) => cells[index]?.state === "pending" && (action === "release") === isRollback,
  );
  const lines = [...Map.groupBy(pending, describe)]
    .filter(([versions]) => versions !== `${change.version} → ${change.version}`)
    .map(([versions, targets]) => `${abbreviateList(targets.map(({ node }) => node))}: ${versions}`);

  // A fix that forgets a config would bring back the one that has just failed.
  const inherited = isRollback ? [] : inheritedConfigs(parcel, state);
  const failed = inherited.flatMap(({ path, parcel: from }) => {
    const nodes = [...(find(from.id)?.rollout?.failures.keys() ?? [])];
    return nodes.length === 0
      ? []
      : `${path} comes from ${from.id}, which has failed on ${abbreviateList(nodes)}; declare it here if it is at fault`;
  });

  const own = isRollback
    ? [`profile ${change.profile}, ${change.program} ${change.version} is rolled back`]
    : unit.notes;
  return { ...unit, notes: [...failed, ...own, ...lines] };
}
