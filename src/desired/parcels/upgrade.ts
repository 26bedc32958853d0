import type { Artifact } from "../../model/upgrade-operation.ts";
import { ARCHITECTURES, isArchive } from "../../resources/upgrade/artifact.ts";
import type { UpgradeKeys } from "../schema/parcel.ts";
import type { Upgrade } from "./parcel.ts";

export function upgradeFromManifest(keys: UpgradeKeys): Upgrade {
  const { profile, binary_name, target_version, state_compatibility, config_changes, strategy } = keys;
  return {
    kind: "upgrade",
    profile,
    program: binary_name,
    version: target_version,
    configs: config_changes,
    strategy: strategy ?? { type: "waves" as const },
    hasStrategy: strategy !== undefined,
    sources: keys.source_version ?? null,
    artifacts: artifactsOf(keys).map((artifact) =>
      keys.archive_member !== undefined || isArchive(artifact.url)
        ? { ...artifact, member: keys.archive_member ?? binary_name }
        : artifact,
    ),
    confirm: keys.confirm,
    migration: state_compatibility.migration_type,
    notes: state_compatibility.notes ?? null,
    recoveryPlan: keys.recovery_plan ?? null,
  };
}

/** Returns the artifacts that the manifest fully specifies. `upgradeProblems` reports incomplete artifacts. */
function artifactsOf({ target_url: url, target_checksum: checksum }: UpgradeKeys): readonly Artifact[] {
  if (url === undefined) return [];
  if (typeof url === "string") {
    const sha256 = checksum === undefined ? parseImageDigest(url) : hexOf(checksum);
    return sha256 === undefined ? [] : [{ architecture: "any", url, sha256 }];
  }
  return ARCHITECTURES.flatMap((architecture) => {
    const artifact = url[architecture];
    return artifact === undefined ? [] : [{ architecture, url: artifact.url, sha256: hexOf(artifact.checksum) }];
  });
}

/** Extracts the SHA-256 from a container image reference that ends in `@sha256:…`. */
export function parseImageDigest(url: string): string | undefined {
  return /@sha256:([0-9a-f]{64})$/.exec(url)?.[1];
}

function hexOf(checksum: string): string {
  return checksum.slice("sha256:".length);
}
