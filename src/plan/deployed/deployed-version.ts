import type { Proof } from "../../model/observed/marker.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";

/** The commits with whose encrypted secrets and nodes a rollback renders an earlier version. */
export interface Surroundings {
  readonly secrets: string;
  readonly peers?: string | undefined;
}

/** A version that was verified on a node, and can be read from a commit. */
export interface VerifiedVersion {
  /** The unit that was verified. For an upgrade or a parcel, it is an earlier one than the unit that waits. */
  readonly unit: string;
  readonly proof: Proof & { readonly commit: string };
  /** The node on which it was verified. */
  readonly verifiedOn: string;
  /** Set if a rollback has brought the version to the node. */
  readonly surroundings?: Surroundings | undefined;
}

export type UnverifiedRelease = Pick<
  VerifiedVersion["proof"],
  "commit" | "digest" | "unit_digest" | "spec" | "version"
>;

/**
 * The version of a unit that has been released to a node which lacks the newest one. Audits compare the node with it,
 * and repairs restore it.
 */
export interface DeployedVersion extends VerifiedVersion {
  readonly node: string;
  /** Whether the machine is new or rebuilt, so that the version is that of its stage. */
  readonly isInstall: boolean;
  /**
   * `partial` means that an attempt at a newer version has left changes behind, which no repair undoes. `interrupted`
   * and `failed` describe the last repair. `newer` means that the node has a release that was rolled back.
   */
  readonly condition: "intact" | "drifted" | "missing" | "interrupted" | "failed" | "partial" | "newer";
  /** The commit of the rolled-back release, until the node has returned from it. */
  readonly returnsFrom?: string;
  /** The paths that a rolled-back release has left, and that `purge` must spare. */
  readonly keptPaths?: readonly string[];
  /** The recorded differences from this version. */
  readonly drift: readonly RecordedItem[];
  /** The ids of the resources that `drift.ignore` lists for the node, if it has drifted. */
  readonly ignored?: readonly string[];
  /** Whether the waiting version declares exactly those differences, as it does after `keep`. */
  readonly isAdopted: boolean;
  /** The ids of the differing resources that the waiting version adopts. A repair leaves them alone, unless it is an `apply`. */
  readonly adopted: readonly string[];
}

/** Returns whether a rollback still has to bring the node to this version. */
export function isReturning({ returnsFrom }: DeployedVersion): boolean {
  return returnsFrom !== undefined;
}

/** Returns whether the node has this version, apart from drift. */
export function describesNode(version: DeployedVersion): boolean {
  return !version.isInstall && version.condition !== "partial" && !isReturning(version);
}

/** Names a version for people, as in `version 3 of role:web`. */
export function describeVersion({ unit, proof }: VerifiedVersion): string {
  return `${proof.version === null ? unit : `version ${proof.version} of ${unit}`} (commit ${proof.commit.slice(0, 12)})`;
}

/** Says why a version cannot be restored or compared. */
export function describeUnreadable(version: VerifiedVersion): string {
  return `${describeVersion(version)} cannot be read from main's history, which was rewritten or cannot be fetched`;
}

/** Returns a key that is equal for the nodes of one version. */
export function versionKey({ unit, proof, surroundings, returnsFrom }: DeployedVersion): string {
  const { secrets, peers } = surroundings ?? {};
  return [unit, proof.unit_digest, proof.spec, proof.commit, secrets, peers, returnsFrom].join(" ");
}
