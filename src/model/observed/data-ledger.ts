import * as z from "zod";
import { digest, label, storedMessage } from "../recorded-scalar.ts";
import { name } from "../scalar.ts";
import { formatVersion } from "./stored-format.ts";

const entrySchema = z.strictObject({
  /** Such as `compose:shop` or `directory:/var/lib/notes`. */
  data: storedMessage,
  /**
   * Set if the entry does not say who holds the data, but one of these:
   * - `volumes`: the images of the stack declare volumes.
   * - `stateless`: a run has seen the stack without any storage.
   * - `renamed`: the stack waits, because it looks like the stack `former` of this node.
   */
  note: z.enum(["volumes", "stateless", "renamed"]).optional(),
  former: storedMessage.optional(),
  node: name,
  /** A node that has left may have its repository under one of these. */
  aliases: z.array(label),
  /** Null in a fleet without stages, or if the node had left before anything was recorded. */
  stage: label.nullable(),
  /**
   * A node has `held` the data once it was verified there, or has lost it after a move to it had begun. Until then it is
   * `awaited` from another node, or `new`. A node that main no longer gives the data is `succeeded` once one that has waited
   * has started.
   */
  state: z.enum(["held", "awaited", "new", "succeeded"]),
  /** The node that a restore has named as the source of awaited data. */
  from: label.optional(),
  /** The machine that held it. */
  machine_id: digest.nullable(),
});
export type DataLedgerEntry = z.output<typeof entrySchema>;

/** Which nodes have held which data, stored as `data.json` on the `observed` branch. It outlives markers and nodes. */
export const dataLedgerSchema = z.strictObject({ v: formatVersion, entries: z.array(entrySchema) });
