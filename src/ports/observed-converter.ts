import type { ObservedFiles, ObservedWrites } from "./observed-store.ts";

/**
 * Returns the writes that bring one commit of an observed branch into the current format, which is the only one that the
 * core reads. Equal files give equal writes. What is corrupt or newer is left as it is.
 */
export type ObservedConverter = (files: ObservedFiles) => Promise<ObservedWrites>;
