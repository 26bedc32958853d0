import { directoryOf } from "../../../kit/paths.ts";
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

/**
 * Returns Docker's resources, or none if a service on one side restarts for a file on the other. `sources` are the files
 * of its package source. They come first, with its settings, because the packages start the engine.
 */
export function engineResourcesOf(
  resources: readonly ProposedResource[],
  sources: readonly string[],
): readonly ProposedResource[] {
  const isTied = resources.some(({ id, keys }) =>
    keys.some(
      ([key, ids]) =>
        key === "restart_on" &&
        Array.isArray(ids) &&
        ids.some((other) => isEngineResource(other) !== isEngineResource(id)),
    ),
  );
  if (isTied || !resources.some(({ id }) => isEngineResource(id))) return [];

  const sourceIds = sources.flatMap((path) => [`directory:${directoryOf(path)}`, `file:${path}`]);
  const first = resources.filter(({ id }) =>
    [...sourceIds, "directory:/etc/docker", `file:${DAEMON_SETTINGS}`].includes(id),
  );
  return [...new Set([...first, ...resources.filter(({ id }) => isEngineResource(id))])];
}
