import * as z from "zod";

const entries = z.array(z.string().max(600));

/** What a patch parcel with `only_tested` did on one node. Empty parts are left out. */
export const patchResultSchema = z.strictObject({
  /** Versions of different package managers are never compared. */
  manager: z.enum(["dpkg", "rpm"]),
  /**
   * Every package that the node had afterwards, as `NAME=VERSION` words. It is one string because every run parses it,
   * and it is stored only if a later stage exists.
   */
  packages: z.string().optional(),
  /** The packages that changed, as `NAME=VERSION`. They are stored together with `packages`. */
  installed: entries.optional(),
  /** The versions that the node did not get, each with the reason. */
  skipped: entries.optional(),
  /** The versions that the node got although no earlier stage has them. */
  untested: entries.optional(),
});
export type PatchResult = z.output<typeof patchResultSchema>;
