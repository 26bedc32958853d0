import type { DesiredState, Node } from "../desired/desired-state.ts";
import type { Profile } from "../desired/schema/profile.ts";
import type { DeclaredResource } from "../resources/contract.ts";
import { resourceType } from "../resources/index.ts";
import { asFirstVersion } from "../resources/paths/declared-path.ts";
import { runtimeOf } from "../resources/upgrade/runtimes/index.ts";
import type { UpgradeSpec } from "../resources/upgrade/upgrade-spec.ts";
import type { Assignment } from "./contract.ts";
import { ROLE_KIND } from "./role.ts";
import { serviceOf } from "./services.ts";
import { isInstallable, upgradeSpecOf } from "./upgrade-parcel.ts";

function claims(claim: string | null): (resource: DeclaredResource) => boolean {
  return ({ spec }) => claim !== null && resourceType(spec.type).assets(spec).includes(claim);
}

function claimsServiceOf(profile: Profile): (resource: DeclaredResource) => boolean {
  return claims(runtimeOf(profile.runtime).startedBy(serviceOf(profile)));
}

/** Returns the role that starts a profile's service on a node, if the node's roles also install its first program. */
export function roleThatStarts(profile: Profile, node: Node, state: DesiredState): Assignment | undefined {
  const roles = ROLE_KIND.assignments(node, state).filter(({ mode }) => mode === "enforce");
  const { program } = serviceOf(profile);
  const installsProgram = (resource: DeclaredResource): boolean =>
    claims(`path:${program}`)(resource) || asFirstVersion(resource.spec, { programs: [program], configs: [] }) !== null;
  const hasProgram = roles.some(({ resources }) => resources.some(installsProgram));
  return hasProgram ? roles.find(({ resources }) => resources.some(claimsServiceOf(profile))) : undefined;
}

/**
 * Lets the role of a new machine install the deployed upgrade just before it starts the service, so that the role's
 * own first version never runs on newer data. The added resource is in no digest.
 */
export function withDeployedUpgrades(
  assignments: readonly Assignment[],
  node: Node,
  state: DesiredState,
): readonly Assignment[] {
  return (state.upgradePaths?.nodes.get(node.name) ?? []).reduce((all, { profile: name, install }) => {
    const profile = state.profiles.get(name);
    const parcel = state.parcels.get(install?.upgrade ?? "");
    if (install === undefined || profile === undefined || parcel?.change.kind !== "upgrade") return all;
    if (!isInstallable(parcel, profile, node, state)) return all;

    const upgrade = upgradeSpecOf(parcel, parcel.change, profile, node, state);
    const spec: UpgradeSpec = {
      ...upgrade,
      direction: "install",
      artifacts: upgrade.baseArtifacts ?? upgrade.artifacts,
      ...(install.isRebuilt && { isRebuilt: true }),
    };

    return all.map((role) => {
      const at = role.unit === install.role ? role.resources.findIndex(claimsServiceOf(profile)) : -1;
      if (at < 0 || role.resources.some((resource) => resource.spec.id === spec.id)) return role;
      return { ...role, resources: role.resources.toSpliced(at, 0, { role: role.name, spec, content: null }) };
    });
  }, assignments);
}
