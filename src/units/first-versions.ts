import type { DesiredState, Node } from "../desired/desired-state.ts";
import { upgradeTargetOf } from "../desired/schema/profile.ts";
import { cached } from "../kit/cached.ts";
import type { ReplacedFiles } from "../resources/capabilities/file.ts";
import { asFirstVersion } from "../resources/paths/declared-path.ts";
import type { Assignment } from "./contract.ts";
import { upgradesByProfile } from "./earlier-upgrades.ts";

/** Later layers cache by the identity of an assignment. */
const adapted = new WeakMap<Assignment, Map<string, Assignment>>();

/**
 * Lets a node's roles install only the first version of what its upgrades replace, or each would undo the other. A
 * withdrawn upgrade counts too, because nodes keep it. No digest changes.
 */
export function withFirstVersions(
  roles: readonly Assignment[],
  node: Node,
  state: DesiredState,
): readonly Assignment[] {
  const replaced = replacedFilesOf(node, state);
  if (replaced.programs.length + replaced.configs.length === 0) return roles;

  const key = JSON.stringify(replaced);
  return roles.map((role) =>
    cached(
      cached(adapted, role, () => new Map<string, Assignment>()),
      key,
      () => adapt(role, replaced),
    ),
  );
}

function replacedFilesOf({ profiles }: Node, state: DesiredState): ReplacedFiles {
  const upgrades = profiles.flatMap((name) => upgradesByProfile(state).get(name) ?? []).map(({ change }) => change);
  const programs = upgrades.flatMap(({ profile: name, artifacts }) => {
    const profile = state.profiles.get(name);
    return profile === undefined || artifacts.length === 0 ? [] : upgradeTargetOf(profile);
  });
  const configs = upgrades.flatMap((upgrade) => upgrade.configs.map(({ path }) => path));
  return { programs: [...new Set(programs)], configs: [...new Set(configs)] };
}

function adapt(role: Assignment, replaced: ReplacedFiles): Assignment {
  const resources = role.resources.map((resource) => {
    const spec = asFirstVersion(resource.spec, replaced);
    return spec === null ? resource : { ...resource, spec };
  });
  return resources.every((resource, index) => resource === role.resources[index]) ? role : { ...role, resources };
}
