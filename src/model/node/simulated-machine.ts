import type { UnitName } from "./node-query.ts";
import type { OwnedResource } from "./owned-resource.ts";

/**
 * The initial state of a simulated machine: plain Debian plus what the manifests assume to exist. Anything unknown is
 * set to differ from the new manifest, so that plans show every possible change.
 */
export interface SimulatedPrerequisites {
  readonly name: string;
  /** The SHA-256 of the machine's /etc/machine-id, or null to generate one. */
  readonly machineId: string | null;
  readonly packages: readonly SimulatedPackage[];
  /** The parent directories of declared paths, which exist from the start. */
  readonly directories: readonly string[];
  /** The regular files that exist from the start, because a resource is declared to remove them. */
  readonly files: readonly string[];
  /** The systemd units whose files come from neither a manifest nor one of its packages. */
  readonly units: readonly UnitName[];
  /** The units that are running and enabled from the start. */
  readonly running: readonly UnitName[];
  readonly users: readonly string[];
  /** The users whose systemd user instance is running. */
  readonly managers: readonly string[];
  readonly groups: readonly string[];
}

export interface SimulatedPackage {
  /** The package name as written in a manifest, including any architecture. */
  readonly name: string;
  /** The versions that apt offers in addition to the default one. */
  readonly versions: readonly string[];
  /** The systemd units that the package installs. */
  readonly units: readonly UnitName[];
  readonly installed: boolean;
}

/** The version of a simulated package that no manifest pins. It sorts before all real versions and is never shown. */
export const SIMULATED_VERSION = "0~imagined";

/** A fault to inject into a simulation. */
export type SimulatedFault =
  /** Fails the first step for `resource`, or the very first step if `resource` is null. */
  | { readonly kind: "fails"; readonly node: string; readonly resource: string | null }
  | { readonly kind: "unreachable" | "slow" | "drops-link"; readonly node: string };

/** What is known of a resource on the real node. Without an `origin`, the node does not have it. */
export type KnownEntry = Pick<OwnedResource, "role" | "type" | "id"> &
  Partial<Pick<OwnedResource, "origin" | "access" | "isPackaged">>;
