/** The directories of a fleet repository in which any change must increment the generation. */
export const DESIRED_DIRECTORIES = ["roster", "host-roles", "parcels"] as const;
