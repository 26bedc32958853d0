import { outputHasVersion } from "../../resources/upgrade/version-text.ts";
import type { NodePosition } from "./node-position.ts";
import type { RecordedUpgrade } from "./upgrade-history.ts";

type Route = readonly RecordedUpgrade[];

/**
 * Returns the fewest upgrades that must come before `goal`: the required ones, and those that lead to a version from
 * which the next may start. If no route qualifies, the node will say so at the first upgrade that does not fit.
 */
export function findSteps(
  from: NodePosition,
  goal: RecordedUpgrade,
  history: readonly RecordedUpgrade[],
  isRequired: (upgrade: RecordedUpgrade) => boolean,
): Route {
  const between = history.slice(from.index + 1, goal.index).filter(({ isSkipped }) => !isSkipped);
  let routes: readonly Route[] = [[]];
  const routesTo = (upgrade: RecordedUpgrade): readonly Route[] =>
    routes.filter((route) => mayStartFrom(route.at(-1)?.parcel.change.version ?? from.version, upgrade, between));

  for (const upgrade of between) {
    const route = shortest(routesTo(upgrade));
    if (isRequired(upgrade)) routes = [[...(route ?? shortest(routes) ?? []), upgrade]];
    else if (route !== undefined) routes = [...routes, [...route, upgrade]];
  }
  return shortest(routesTo(goal)) ?? shortest(routes) ?? [];
}

/** Among routes of equal length, the one through later upgrades wins. */
function shortest(routes: readonly Route[]): Route | undefined {
  return routes.toReversed().sort((a, b) => a.length - b.length)[0];
}

function mayStartFrom(running: string | null, { parcel, index }: RecordedUpgrade, between: Route): boolean {
  const { artifacts, sources, version } = parcel.change;
  if (artifacts.length > 0)
    return (
      running === null || sources === null || [...sources, version].some((source) => outputHasVersion(running, source))
    );
  if (running !== null) return outputHasVersion(running, version);
  return !between.some((upgrade) => upgrade.index < index && upgrade.parcel.change.artifacts.length > 0);
}
