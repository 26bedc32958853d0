/** The directories of a fleet repository in which any change must increment the generation. */
export const DESIRED_DIRECTORIES = ["roster", "host-roles", "parcels"] as const;

/** Returns whether a path of the repository is below `host-roles/<role>/files/`. */
export function isShippedByRole(path: string): boolean {
  return /^host-roles\/[^/]+\/files\//.test(path);
}
