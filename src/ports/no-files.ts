import type { ObservedFiles } from "./observed-store.ts";

/** Of a branch that is not there. */
export const NO_FILES: ObservedFiles = { commit: null, paths: [], read: () => undefined };
