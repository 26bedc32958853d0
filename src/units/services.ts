import type { DesiredState, Node } from "../desired/desired-state.ts";
import { type Profile, upgradeTargetOf } from "../desired/schema/profile.ts";
import type { CheckQuery } from "../model/node/node-query.ts";
import { runtimeOf } from "../resources/upgrade/runtimes/index.ts";
import type { ServiceSpec } from "../resources/upgrade/upgrade-spec.ts";

export function serviceOf(profile: Profile): ServiceSpec {
  const { runtime, version } = profile;
  return {
    profile: profile.profile,
    runtime,
    program: upgradeTargetOf(profile),
    versionCommand: version?.command ?? null,
  };
}

/**
 * Returns the queries for the running version of each of a node's profiles. Every check includes them, even before the
 * first upgrade.
 */
export function versionChecks({ profiles }: Node, state: DesiredState): readonly CheckQuery[] {
  return profiles.flatMap((name) => {
    const profile = state.profiles.get(name);
    return profile === undefined ? [] : runtimeOf(profile.runtime).versionCheck(serviceOf(profile));
  });
}
