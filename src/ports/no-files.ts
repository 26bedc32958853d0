import type { ObservedFiles } from "./observed-store.ts";

/** The empty file set of an observed-state branch that does not exist. */
export const NO_FILES: ObservedFiles = { commit: null, paths: [], read: () => undefined };
