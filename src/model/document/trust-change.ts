import * as z from "zod";
import { name } from "../scalar.ts";

/** The kinds of file that grant access. `system-trust` covers account files, certificate authorities and the linker. */
const FILE_TRUST_CODES = [
  "sudo",
  "ssh-keys",
  "sshd",
  "pam",
  "polkit",
  "setuid",
  "package-source",
  "system-trust",
] as const;
export type FileTrustCode = (typeof FILE_TRUST_CODES)[number];

/** The kinds of change to what rollcall or a node trusts, most serious first. */
export const TRUST_CODES = [
  /** The host key that identifies a node changes. */
  "host-key",
  /** The allowed parcel signers change, or the rule for which parcels must be signed. */
  "signer",
  "signatures",
  /** A node's address changes or is added. The machine there receives the node's roles and secrets. */
  "address",
  "login",
  "become",
  "transport",
  "jump",
  "machine-id",
  /** A node is taken over from another fleet. */
  "adopt",
  "fleet-id",
  "fleet-home",
  /** The SSH keys or groups of an account change, which affects access to nodes. */
  "account",
  ...FILE_TRUST_CODES,
  /** A container gets or loses a privilege on its node, such as a mount of the engine's socket or a published port. */
  "container",
  /** A variable changes that a role marks with `access: true`, such as the open ports of a firewall. */
  "variable",
  /** A load balancer runs new drain commands for an earlier stage, before its own stage is approved. */
  "drain",
  /** The branch that stores observed state changes. */
  "observed-branch",
  /** A secret is written to a new location. */
  "secret",
  /** An operator's statement replaces an observation. */
  "claim",
  "decline",
  "down",
  "ignore",
  "withdrawn",
  /** A setting changes that limits how far a failing rollout can spread. */
  "setting",
  /** The data of nodes goes to another repository, or stays there for another time. */
  "backup",
] as const;
export type TrustCode = (typeof TRUST_CODES)[number];

/** One trust change, with all nodes to which it applies. */
export const trustChange = z.strictObject({
  code: z.enum(TRUST_CODES),
  /** The affected nodes. Empty if the change concerns no node in the roster. */
  nodes: z.array(name),
  /** The specific item that changes, such as a key type, a unit or a setting. */
  subject: z.string(),
  /** The old value, or null if there was none. For a file, it has the lines that go, and `to` has those that come. */
  from: z.string().nullable(),
  /** The new value, or null if it was removed. */
  to: z.string().nullable(),
  /** For a file, the digests of all that is declared for it before and after, by which a merge recognizes the change. */
  versions: z
    .array(z.strictObject({ nodes: z.array(name), from: z.string().nullable(), to: z.string().nullable() }))
    .optional(),
});
export type TrustChange = z.output<typeof trustChange>;

const ACCESS: ReadonlySet<TrustCode> = new Set(TRUST_CODES.slice(0, TRUST_CODES.indexOf("observed-branch") + 1));

/** Returns whether a change affects which machines and people rollcall trusts or sends secrets to. */
export function isAccessChange({ code, from }: Pick<TrustChange, "code" | "from">): boolean {
  // A fleet without an id gets one with its next edit or with `migrate`, whose pull request has no reviewed plan.
  if (code === "fleet-id" && from === null) return false;
  return ACCESS.has(code);
}
