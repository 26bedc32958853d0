import type { ProposedResource } from "./proposed-role.ts";

export const DAEMON_SETTINGS = "/etc/docker/daemon.json";

const ENGINE_IDS = [
  /^package:(docker(?!-registry)([.-].+)?|containerd(\.io)?|moby-.+)$/,
  /^(file|directory):\/etc\/(docker|default\/docker|systemd\/system\/docker\.service\.d)(\/|$)/,
  /^systemd_unit:(docker|containerd)\.service$/,
];

/** Returns whether the resource of this id installs, configures or starts Docker. */
export function isEngineResource(id: string): boolean {
  return ENGINE_IDS.some((pattern) => pattern.test(id));
}

/** Returns Docker's resources, or none if a service on one side restarts for a file on the other. */
export function engineResourcesOf(resources: readonly ProposedResource[]): readonly ProposedResource[] {
  const isTied = resources.some(({ id, keys }) =>
    keys.some(
      ([key, ids]) =>
        key === "restart_on" &&
        Array.isArray(ids) &&
        ids.some((other) => isEngineResource(other) !== isEngineResource(id)),
    ),
  );
  return isTied ? [] : resources.filter(({ id }) => isEngineResource(id));
}
