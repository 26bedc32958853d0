import type { NodeFacts } from "../../model/node/node-facts.ts";
import { unwatchedPath } from "./kept-files.ts";
import type { VersionSaid } from "./running-version.ts";
import type { ServiceStatus } from "./runtimes/contract.ts";
import { UNSEEN, type UpgradeSpec } from "./upgrade-spec.ts";
import { namesVersion, versionIn } from "./version-text.ts";

/** What a runtime has read of a service that runs its profile. */
interface ServiceSeen {
  /** It has the program or the image that the upgrade brings. */
  readonly isReplaced: boolean;
  /** Its program is neither that one nor the one in the backup, so a rollback has not happened either. */
  readonly isForeign?: boolean;
  readonly isRunning: boolean;
  readonly said: VersionSaid | null;
}

/** The comparison that is the same for every runtime. */
export function serviceStatus(upgrade: UpgradeSpec, seen: ServiceSeen, facts: NodeFacts): ServiceStatus {
  const { said, isReplaced, isRunning } = seen;
  const version = said === null ? null : versionIn(said.output);
  const of = (obstacle: string | null, differs: readonly string[]): ServiceStatus => ({ obstacle, differs, version });
  const written = upgrade.configs.filter(
    ({ path, content }) => facts.paths.get(path)?.found?.sha256 === content.sha256,
  );
  const isConfigOnly = upgrade.artifacts.length === 0;
  if (upgrade.direction === "back") {
    const isUpgraded =
      ((isReplaced || seen.isForeign === true) && !isConfigOnly) ||
      written.some(({ inheritedFrom }) => inheritedFrom === undefined);
    return of(null, isUpgraded ? ["upgraded"] : []);
  }
  const isInstalled = isConfigOnly || isReplaced;
  // What prints no version is not another version.
  const printed = said === null || version === null ? null : said.output;
  if (!qualifies(upgrade, seen, printed)) return of("other-version", []);
  const isOther = isInstalled && printed !== null && !namesVersion(printed, upgrade.version);
  const isUnseen = (facts.paths.get(unwatchedPath(upgrade))?.found ?? null) !== null;
  return of(null, [
    ...(isInstalled ? [] : ["program"]),
    ...(written.length === upgrade.configs.length ? [] : ["config"]),
    ...(isRunning ? [] : ["not-running"]),
    ...(said?.process === "old" ? ["old-process"] : isOther ? ["version"] : []),
    ...(isUnseen ? [UNSEEN] : []),
  ]);
}

/** Configs alone go only to the version that they were written for. Without a printed version, the binary's checksum decides. */
function qualifies(upgrade: UpgradeSpec, { isReplaced }: ServiceSeen, printed: string | null): boolean {
  if (isReplaced) return true;
  if (upgrade.artifacts.length > 0) return printed === null || mayStartFrom(printed, upgrade);
  return printed === null ? upgrade.baseArtifacts === undefined : namesVersion(printed, upgrade.version);
}

/** Also what a killed run has installed already. */
function mayStartFrom(printed: string, { sources, version }: UpgradeSpec): boolean {
  return sources === null || [...sources, version].some((one) => namesVersion(printed, one));
}
