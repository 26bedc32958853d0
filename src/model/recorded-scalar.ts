import * as z from "zod";

/**
 * These schemas validate the scalars in the JSON on the observed branches, which is untrusted because anyone with push
 * access could have written it.
 */
export const storedTime = z.iso.datetime({ offset: true });
export const digest = z.string().regex(/^[0-9a-f]{64}$/);
export const commitId = z.string().regex(/^[0-9a-f]{40}([0-9a-f]{24})?$/);
export const count = z.int().min(0);
/** A stored message, limited in length so that it can always be displayed. */
export const storedMessage = z.string().max(4000);
export const label = z.string().min(1).max(200);
