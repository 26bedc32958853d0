import * as z from "zod";
import { name } from "../scalar.ts";

/**
 * What a change of desired state makes rollcall believe or reach, which no item on a node shows (DESIGN §6). What weighs most
 * stands first.
 */
export const TRUST_CODES = [
  /** Which machine counts as the node. */
  "host-key",
  /** Who may sign parcels, and which must be signed. */
  "signer",
  "signatures",
  /** Of a new node too: it gets what its roles hold, secrets as well. */
  "address",
  "login",
  "become",
  "transport",
  "jump",
  "machine-id",
  /** It is taken over from another fleet. */
  "adopt",
  "fleet-id",
  "fleet-home",
  /** Who may log in on nodes, or do more there: keys and groups of accounts. */
  "account",
  /** Where the record is read and written. */
  "observed-branch",
  /** A secret is written to another place. */
  "secret",
  /** Somebody's word in place of an observation. */
  "claim",
  "decline",
  "down",
  "ignore",
  "withdrawn",
  /** How far a rollout may go wrong before it stops. */
  "setting",
] as const;
export type TrustCode = (typeof TRUST_CODES)[number];

/** Of nodes on which the very same changes. */
export const trustChange = z.strictObject({
  code: z.enum(TRUST_CODES),
  /** Empty: it is about no node of the roster. */
  nodes: z.array(name),
  /** What of it, where there are several: the type of a key, a unit, a setting. */
  subject: z.string(),
  /** null: there was none. */
  from: z.string().nullable(),
  /** null: there is none any more. */
  to: z.string().nullable(),
});
export type TrustChange = z.output<typeof trustChange>;

const ACCESS: ReadonlySet<TrustCode> = new Set(TRUST_CODES.slice(0, TRUST_CODES.indexOf("observed-branch") + 1));

/** It decides which machines and people rollcall obeys or hands secrets to. */
export function isAccess({ code, from }: Pick<TrustChange, "code" | "from">): boolean {
  // A fleet without an id gets one with its next edit or with `migrate`, whose pull request has no reviewed plan.
  if (code === "fleet-id" && from === null) return false;
  return ACCESS.has(code);
}
