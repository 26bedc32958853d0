import type { NodeFacts } from "../../model/node/node-facts.ts";
import { healthPendingPath } from "./backup-files.ts";
import { isServiceUnhealthy } from "./current-health.ts";
import type { ReportedVersion } from "./running-version.ts";
import type { ServiceStatus } from "./runtimes/contract.ts";
import { HEALTH_UNKNOWN, NOT_RECOVERED, OTHER_VERSION, type UpgradeSpec } from "./upgrade-spec.ts";
import { extractVersion, outputHasVersion } from "./version-text.ts";

/** The facts about a service that a runtime has read from a node. */
interface ObservedService {
  /** True if the service already has the upgrade's binary or image. */
  readonly isReplaced: boolean;
  /** True if the binary is neither the upgrade's nor the backup's, so a rollback has not happened either. */
  readonly isForeign?: boolean;
  readonly isRunning: boolean;
  /** True if it counts as running only because systemd or Docker keeps restarting it. */
  readonly isCrashing: boolean;
  readonly said: ReportedVersion | null;
}

/** Compares a service with an upgrade, independently of the runtime. */
export function serviceStatus(upgrade: UpgradeSpec, seen: ObservedService, facts: NodeFacts): ServiceStatus {
  const { said, isReplaced, isRunning, isCrashing } = seen;
  const version = said === null ? null : extractVersion(said.output);
  const of = (obstacle: string | null, differs: readonly string[]): ServiceStatus => ({
    obstacle,
    differs,
    version,
    isCrashing,
  });
  const written = upgrade.configs.filter(
    ({ path, content }) => facts.paths.get(path)?.found?.sha256 === content.sha256,
  );

  const isConfigOnly = upgrade.artifacts.length === 0;
  if (upgrade.direction === "back") {
    const isUpgraded =
      ((isReplaced || seen.isForeign === true) && !isConfigOnly) ||
      written.some((config) => config.inheritedFrom === undefined && !isAsBefore(config, upgrade));
    if (isUpgraded) return of(null, ["upgraded"]);
    return of(whyNotRecovered(upgrade, seen, facts), []);
  }

  const isInstalled = isConfigOnly || isReplaced;
  // Output without a version number does not count as a different version.
  const printed = said === null || version === null ? null : said.output;
  if (!qualifies(upgrade, seen, printed)) return of(OTHER_VERSION, []);

  const isOther = isInstalled && printed !== null && !outputHasVersion(printed, upgrade.version);
  const isUnseen = (facts.paths.get(healthPendingPath(upgrade))?.found ?? null) !== null;
  return of(null, [
    ...(isInstalled ? [] : ["program"]),
    ...(written.length === upgrade.configs.length ? [] : ["config"]),
    ...(isRunning ? [] : ["not-running"]),
    ...(said?.process === "old" ? ["old-process"] : isOther ? ["version"] : []),
    ...(isUnseen ? [HEALTH_UNKNOWN] : []),
  ]);
}

/** The old files alone are no rollback, because the old version may not start on the new data. */
function whyNotRecovered(
  upgrade: UpgradeSpec,
  { isRunning, isCrashing }: ObservedService,
  facts: NodeFacts,
): string | null {
  return isRunning && !isCrashing && !isServiceUnhealthy(upgrade, facts) ? null : NOT_RECOVERED;
}

/** A config that the previous version had too says nothing about which of the two is installed. */
function isAsBefore({ path, content }: UpgradeSpec["configs"][number], { previous }: UpgradeSpec): boolean {
  return (
    previous?.files?.configs.some((config) => config.path === path && config.content.sha256 === content.sha256) === true
  );
}

/**
 * Returns whether the upgrade applies to the running version. A config-only upgrade needs its exact version, or the
 * right checksum if no version is printed.
 */
function qualifies(upgrade: UpgradeSpec, { isReplaced }: ObservedService, printed: string | null): boolean {
  if (isReplaced) return true;
  if (upgrade.artifacts.length > 0) return printed === null || mayStartFrom(printed, upgrade);
  return printed === null ? upgrade.baseArtifacts === undefined : outputHasVersion(printed, upgrade.version);
}

/**
 * Returns whether the upgrade may start from the printed version. The target version also counts, since an interrupted
 * run may have installed it.
 */
function mayStartFrom(printed: string, { sources, version }: UpgradeSpec): boolean {
  return sources === null || [...sources, version].some((source) => outputHasVersion(printed, source));
}
