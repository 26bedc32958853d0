import { baseName, directoryOf, isWithin } from "../../../kit/paths.ts";
import type { FoundNetwork } from "../../../model/node/rebuild-needs.ts";
import { hasLateProxy, type ProjectWithProcesses } from "./proxy-networks.ts";
import type { ReadProject } from "./read-project.ts";
import { networksNamedBy } from "./stack-needs.ts";

interface Member {
  readonly project: ReadProject;
}

/** Returns the files outside a project's directory that Compose reads. */
export function outerPathsOf({ sources, running }: ReadProject): readonly string[] {
  return [...sources.keys()].filter((path) => !isWithin(path, running.directory));
}

/**
 * Groups the projects that read a common file, because only one role can roll that file back in all of them. The creator
 * of a network comes before the projects that join it, whose roles require its role. Otherwise a proxy such as nginx is the
 * last of its group, because it needs the others to start.
 */
export function groupProjects<Reading extends ProjectWithProcesses>(
  readings: readonly Reading[],
  networks: readonly FoundNetwork[],
): readonly (readonly Reading[])[] {
  const shares = (one: Reading, other: Reading): boolean =>
    outerPathsOf(one.project).some((path) => outerPathsOf(other.project).includes(path));
  const joins = (one: Reading, creator: Reading): boolean =>
    networks.some(
      ({ name, project }) => project === creator.project.running.name && networksNamedBy(one.project).includes(name),
    );

  let groups: (readonly Reading[])[] = [];
  for (const reading of readings) {
    const joined = groups.filter((group) => group.some((member) => shares(member, reading)));
    groups = [...groups.filter((group) => !joined.includes(group)), [...joined.flat(), reading]];
  }

  const ordered = withNeededFirst(groups, (group, other) =>
    group.some((one) => other.some((creator) => joins(one, creator))),
  );
  const proxiesLast = (one: Reading, other: Reading): number => Number(hasLateProxy(one)) - Number(hasLateProxy(other));
  return ordered.map((group) => withNeededFirst(group.toSorted(proxiesLast), joins));
}

function withNeededFirst<Item>(items: readonly Item[], needs: (item: Item, other: Item) => boolean): readonly Item[] {
  const seen = new Set<Item>();
  const ordered: Item[] = [];
  const visit = (item: Item): void => {
    if (seen.has(item)) return;
    seen.add(item);
    items.filter((other) => needs(item, other)).forEach(visit);
    ordered.push(item);
  };
  items.forEach(visit);
  return ordered;
}

/** Returns the files that several projects of a group read. */
export function sharedPathsOf(group: readonly Member[]): readonly string[] {
  const paths = group.flatMap(({ project }) => outerPathsOf(project));
  return [...new Set(paths.filter((path, index) => paths.indexOf(path) < index))];
}

/** A group is named after its shared file, such as `common-stacks` for `common.env`, or else after that file's directory. */
export function nameGroup(group: readonly Member[]): string {
  const [shared] = sharedPathsOf(group);
  if (shared === undefined) return group[0]?.project.running.name ?? "";
  return `${baseName(shared).split(".")[0] || baseName(directoryOf(shared)).replace(/^stacks$/, "shared")}-stacks`;
}
