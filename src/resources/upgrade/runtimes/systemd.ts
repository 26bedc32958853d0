import * as z from "zod";
import { sha256Hex } from "../../../kit/digest.ts";
import type { NodeFacts, UnitFact } from "../../../model/node/node-facts.ts";
import { NO_QUERIES, type UnitName } from "../../../model/node/node-query.ts";
import { STATE_DIRECTORY } from "../../../model/node/state-directory.ts";
import { text } from "../../../model/scalar.ts";
import { type Artifact, unpackedSumFile } from "../../../model/upgrade-operation.ts";
import { hasCrashed, isCrashLooping } from "../../unit-state.ts";
import type { ArtifactProblem } from "../artifact.ts";
import { isArchive } from "../artifact.ts";
import {
  backupOperation,
  configPaths,
  expectedArtifacts,
  healthPendingPath,
  recoveryChecksOf,
  restoreOperation,
  upgradeBackupName,
} from "../backup-files.ts";
import { backupManifest, checksumBeforeUpgrade, packageOwnershipNotes, packageQuery } from "../program-origin.ts";
import { readReportedVersion, versionCheck } from "../running-version.ts";
import { serviceStatus } from "../service-status.ts";
import { ROLLBACK_HEALTH_WAIT_MS, type RuntimeSettings, type UpgradeSpec } from "../upgrade-spec.ts";
import { extractVersion } from "../version-text.ts";
import type { ServiceRuntime, ServiceStatus } from "./contract.ts";

interface SystemdSettings extends RuntimeSettings {
  /** The name of the systemd service, such as `api.service`. */
  readonly service: string;
}

/** The runtime for services that are a binary run by systemd. */
export const systemd: ServiceRuntime = {
  type: "systemd",
  schema: z.strictObject({
    type: z.literal("systemd"),
    service: text.regex(/^[^/\s]+\.service$/, "must be a systemd service such as api.service"),
  }),
  programOf: () => null,
  draft: (program) => `# The program, and what sha256sum prints of it.
target_url: https://releases.example.org/${program}/v1.0.0/${program}-linux-amd64
target_checksum: "sha256:${"0".repeat(64)}"`,
  addressProblem,
  versionCheck: (service) => versionCheck(service, unitOf(service).name),
  startedBy: (service) => `unit:${unitOf(service).name}`,
  queries: (upgrade) => ({
    ...NO_QUERIES,
    paths: [
      ...[
        upgrade.program,
        ...upgrade.configs.map(({ path }) => path),
        ...unpackedSums([...expectedArtifacts(upgrade), ...previousArtifacts(upgrade)]),
      ].map((path) => ({
        path,
        hash: true,
        entries: false,
      })),
      { path: healthPendingPath(upgrade), hash: false, entries: false },
    ],
    texts: [backupManifest(upgrade)],
    probes: [packageQuery(upgrade)],
    units: [unitOf(upgrade)],
    checks: [versionCheck(upgrade, unitOf(upgrade).name)],
  }),
  status: readStatus,
  presupposes: (upgrade) => ({ units: [unitOf(upgrade)], files: keptPaths(upgrade) }),
  assets: (upgrade) => [
    `unit:${unitOf(upgrade).name}`,
    ...(upgrade.artifacts.length === 0 ? [] : [`path:${upgrade.program}`]),
    ...upgrade.configs.map(({ path }) => `path:${path}`),
  ],
  startMs: (upgrade, facts) => factOf(upgrade, facts)?.startTimeoutMs ?? 0,
  stopMs: (upgrade, facts) => factOf(upgrade, facts)?.stopTimeoutMs ?? 0,

  backUp: (upgrade) => [backupOperation(upgrade, keptPaths(upgrade))],
  acquire: (upgrade) => {
    const { direction, program, artifacts, configs } = upgrade;
    if (direction === "back") return [restoreOperation(upgrade, keptPaths(upgrade))];
    return [
      ...(artifacts.length === 0 ? [] : [{ do: "fetch-program", path: program, artifacts } as const]),
      ...configs.map(({ path, content }) => ({ do: "stage-file", path, content }) as const),
    ];
  },
  discard: (upgrade) => [{ do: "drop-staged", paths: keptPaths(upgrade) }],
  verify: ({ program, artifacts, version, versionCommand, direction }) => {
    if (artifacts.length === 0 || direction === "back") return [];
    const query = versionCommand === null ? null : { run: versionCommand, program };
    return [{ do: "check-program", path: program, artifacts, query, version }];
  },
  stop: (upgrade) => [{ do: "stop-service", unit: unitOf(upgrade), backup: upgradeBackupName(upgrade) }],
  install: ({ program }) => [{ do: "place-staged", paths: [program] }],
  writeConfigs: (upgrade) => [{ do: "place-staged", paths: configPaths(upgrade) }],
  reload: () => [{ do: "reload-daemon", user: null }],
  start: (upgrade) => [{ do: "start-unit", unit: unitOf(upgrade), forgiven: true }],
  watch: (upgrade) => {
    const { health, profile } = upgrade;
    const version = upgrade.direction === "back" ? null : upgrade.version;
    return [
      {
        do: "watch-service",
        unit: unitOf(upgrade),
        backup: upgradeBackupName(upgrade),
        ...health,
        check: `version:${profile}`,
        version,
      },
    ];
  },

  undoInstall: (upgrade) => [{ do: "undo-files", backup: upgradeBackupName(upgrade), paths: [upgrade.program] }],
  undoConfigs: (upgrade) => [{ do: "undo-files", backup: upgradeBackupName(upgrade), paths: configPaths(upgrade) }],
  undoStart: (upgrade) => [{ do: "undo-start", unit: unitOf(upgrade), backup: upgradeBackupName(upgrade) }],
  undoStop: (upgrade) => [
    {
      do: "undo-stop",
      unit: unitOf(upgrade),
      backup: upgradeBackupName(upgrade),
      waitMs: Math.min(ROLLBACK_HEALTH_WAIT_MS, upgrade.health.waitMs),
      health: recoveryChecksOf(upgrade),
    },
  ],
};

function unitOf({ runtime }: Pick<UpgradeSpec, "runtime">): UnitName {
  return { name: (runtime as SystemdSettings).service, user: null };
}

function factOf(upgrade: UpgradeSpec, facts: NodeFacts): UnitFact | undefined {
  return facts.units.get(unitOf(upgrade).name);
}

function keptPaths(upgrade: Pick<UpgradeSpec, "program" | "configs" | "kept">): readonly string[] {
  return [upgrade.program, ...configPaths(upgrade)];
}

/**
 * Returns the files in which the node records the checksums of unpacked binaries. The declared checksum covers only the
 * archive.
 */
function unpackedSums(artifacts: readonly Artifact[]): readonly string[] {
  return artifacts.flatMap((artifact) =>
    artifact.member === undefined ? [] : `${STATE_DIRECTORY}/${unpackedSumFile(artifact)}`,
  );
}

function previousArtifacts({ previous }: UpgradeSpec): readonly Artifact[] {
  return previous?.files?.artifacts ?? [];
}

/** The systemd states in which a service counts as running. */
const RUNNING = new Set(["active", "reloading", "activating"]);

function readStatus(upgrade: UpgradeSpec, facts: NodeFacts): ServiceStatus {
  const unit = factOf(upgrade, facts);
  const said = readReportedVersion(upgrade, facts);
  const file = facts.paths.get(upgrade.program)?.found ?? null;

  const of = (obstacle: string): ServiceStatus => ({
    obstacle,
    differs: [],
    version: said === null ? null : extractVersion(said.output),
  });
  if (unit === undefined || !unit.reachable) return of("not-observed");
  if (unit.loadState === "not-found") return of("no-service");
  if (file === null) return of("no-program");

  const sum = said?.sha256 ?? file.sha256;
  const isOneOf = (artifacts: readonly Artifact[]): boolean =>
    artifacts.some(({ sha256 }) => sha256 === sum) ||
    unpackedSums(artifacts).some((path) => facts.paths.get(path)?.found?.sha256 === sha256Hex(`${sum}\n`));
  const isReplaced = isOneOf(expectedArtifacts(upgrade));
  const isForeign =
    !isReplaced && !isOneOf(previousArtifacts(upgrade)) && (checksumBeforeUpgrade(upgrade, facts) ?? sum) !== sum;
  // A new version may have restarted less often than its profile allows, whereas a restored one has to be proved.
  const isCrashing = upgrade.direction === "back" ? isCrashLooping(unit) : hasCrashed(unit);
  const seen = { isReplaced, isForeign, isRunning: RUNNING.has(unit.activeState), isCrashing, said };

  const notes = isReplaced || upgrade.artifacts.length === 0 ? [] : packageOwnershipNotes(upgrade, facts);
  return { ...serviceStatus(upgrade, seen, facts), ...(notes.length === 0 ? {} : { notes }) };
}

const ADDRESS = /^https?:\/\/([^/?#\s'"\\]+)([^?#\s'"\\]*)[^\s'"\\]*$/;
const ARCHIVE = /\.(tar|tar\.(gz|xz|bz2|zst)|tgz|txz|zip|gz|xz|bz2|zst|deb|rpm|7z)$/i;

/** Returns a problem with a binary's download URL that is detectable without fetching it, or null. */
function addressProblem(url: string): ArtifactProblem | null {
  const [, host, path = ""] = ADDRESS.exec(url) ?? [];
  if (host === undefined) {
    const hint = "Write an address that the nodes can reach, such as https://releases.example.org/v1.5.0/api.";
    return { message: `${url} is not an http or https address`, hint };
  }
  if (host.includes("@"))
    return {
      message: "the URL contains credentials, which every reader of the repository could see",
      hint: "Use a URL without credentials.",
    };

  const archive = ARCHIVE.exec(path)?.[0];
  if (archive === undefined || isArchive(url)) return null;

  const hint = "Use a .tar.gz, .tar.xz or .zip archive, or the binary itself.";
  return { message: `the address is that of an archive (${archive}), which rollcall cannot unpack`, hint };
}
