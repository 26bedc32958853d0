import * as z from "zod";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import { type CheckQuery, NO_QUERIES } from "../../../model/node/node-query.ts";
import type { ArtifactProblem } from "../artifact.ts";
import {
  backupOperation,
  configPaths,
  expectedArtifacts,
  healthPendingPath,
  recoveryChecksOf,
  restoreOperation,
  upgradeBackupName,
} from "../backup-files.ts";
import { containerReport, containerVersion } from "../container-report.ts";
import { readReportedVersion } from "../running-version.ts";
import { serviceStatus } from "../service-status.ts";
import { ROLLBACK_HEALTH_WAIT_MS, type RuntimeSettings, type UpgradeSpec } from "../upgrade-spec.ts";
import type { ServiceRuntime, ServiceStatus } from "./contract.ts";

interface DockerSettings extends RuntimeSettings {
  /** The name of the Docker container. */
  readonly container: string;
}

/** The runtime for services in a Docker container. Config files are on the node and mounted into the container. */
export const docker: ServiceRuntime = {
  type: "docker",
  schema: z.strictObject({
    type: z.literal("docker"),
    container: z
      .string()
      .regex(/^[A-Za-z0-9][A-Za-z0-9_.-]+$/, "must be the name of a container, as docker ps prints it"),
  }),
  programOf: nameOf,
  draft: (program) => `# The image, by the digest that docker pull prints.
target_url: registry.example.org/${program}@sha256:${"0".repeat(64)}`,
  addressProblem,
  versionCheck: (service) =>
    ask(service.profile, `version:${service.profile}`, containerVersion(nameOf(service.runtime), service)),
  startedBy: () => null,
  queries: (upgrade) => ({
    ...NO_QUERIES,
    paths: [
      ...upgrade.configs.map(({ path }) => ({ path, hash: true, entries: false })),
      { path: healthPendingPath(upgrade), hash: false, entries: false },
    ],
    checks: [docker.versionCheck(upgrade), reportOf(upgrade)],
  }),
  status: readStatus,
  presupposes: (upgrade) => ({ units: [], files: configPaths(upgrade) }),
  assets: (upgrade) => [`container:${nameOf(upgrade.runtime)}`, ...upgrade.configs.map(({ path }) => `path:${path}`)],
  startMs: () => 0,
  stopMs: (upgrade, facts) => parseContainerReport(upgrade, facts)?.stopMs ?? 0,

  backUp: (upgrade) => [
    backupOperation(upgrade, configPaths(upgrade)),
    { do: "keep-container", ...replaced(upgrade), configs: upgrade.configs.map(({ path }) => path) },
  ],
  acquire: (upgrade) => {
    const { artifacts, configs } = upgrade;
    const { from } = replaced(upgrade);
    const paths = configPaths(upgrade);
    const staged =
      from === null
        ? configs.map(({ path, content }) => ({ do: "stage-file", path, content }) as const)
        : paths.length === 0
          ? []
          : [restoreOperation(upgrade, paths)];
    return [...(artifacts.length === 0 ? [] : [{ do: "fetch-image", artifacts, from } as const]), ...staged];
  },
  discard: (upgrade) => [
    { do: "drop-staged", paths: configPaths(upgrade) },
    { do: "drop-container", ...replaced(upgrade) },
  ],
  // Creating the new container now reveals any Docker error while the old container is still running.
  verify: (upgrade) =>
    upgrade.artifacts.length === 0
      ? []
      : [{ do: "make-container", ...replaced(upgrade), artifacts: upgrade.artifacts }],
  stop: (upgrade) => [{ do: "stop-container", ...named(upgrade) }],
  install: (upgrade) => [{ do: "swap-container", ...named(upgrade) }],
  writeConfigs: (upgrade) => [{ do: "place-staged", paths: configPaths(upgrade) }],
  reload: () => [],
  start: (upgrade) => [{ do: "start-container", ...named(upgrade) }],
  watch: (upgrade) => [
    {
      do: "watch-container",
      ...named(upgrade),
      ...upgrade.health,
      says: containerVersion(nameOf(upgrade.runtime), upgrade),
      check: `version:${upgrade.profile}`,
      version: upgrade.direction === "back" ? null : upgrade.version,
    },
  ],

  undoInstall: (upgrade) => [{ do: "undo-container-swap", ...named(upgrade) }],
  undoConfigs: (upgrade) => [{ do: "undo-files", backup: upgradeBackupName(upgrade), paths: configPaths(upgrade) }],
  undoStart: (upgrade) => [{ do: "undo-container-start", ...named(upgrade) }],
  undoStop: (upgrade) => [
    {
      do: "undo-container-stop",
      ...named(upgrade),
      waitMs: Math.min(ROLLBACK_HEALTH_WAIT_MS, upgrade.health.waitMs),
      health: recoveryChecksOf(upgrade),
    },
  ],
};

function nameOf(runtime: RuntimeSettings): string {
  return (runtime as DockerSettings).container;
}

function named(upgrade: UpgradeSpec): { readonly container: string; readonly backup: string } {
  return { container: nameOf(upgrade.runtime), backup: upgradeBackupName(upgrade) };
}

function replaced(upgrade: UpgradeSpec): ReturnType<typeof named> & { readonly from: string | null } {
  return { ...named(upgrade), from: upgrade.direction === "back" ? `${upgrade.parcel}/forward` : null };
}

const IMAGE = /^(?!https?:)[a-z0-9][a-z0-9._:/-]*@sha256:[0-9a-f]{64}$/i;

function addressProblem(url: string): ArtifactProblem | null {
  if (IMAGE.test(url)) return null;
  const [image = ""] = url.replace(/^https?:\/\//, "").split("@");
  return {
    message: `${url} has no full digest, so the image behind it can change`,
    hint: `Write ${image}@sha256:… as docker pull prints it, or: docker image inspect -f '{{.RepoDigests}}' ${image}`,
  };
}

function ask(profile: string, key: string, run: string): CheckQuery {
  return { key, step: { run, shell: "sh", runAs: null, parcel: profile, node: "", payload: null } };
}

function reportOf(upgrade: UpgradeSpec): CheckQuery {
  const { runtime, profile } = upgrade;
  const name = nameOf(runtime);
  return ask(profile, `container:${name}`, containerReport(name, expectedArtifacts(upgrade)));
}

interface ContainerReport {
  /**
   * Docker's status, or one of: `silent` (the daemon does not respond), `none` (no such container), `swapped` (an
   * interrupted run renamed it to `NAME.bak`), `doubled` (`NAME.bak` is running too) and `crashing` (it has failed, and
   * waits for its restart).
   */
  readonly state: string;
  /** The digest of the declared image that the container runs, or `-` if it runs another image. */
  readonly sha256: string;
  /** The container's own stop timeout, in milliseconds. */
  readonly stopMs: number;
  readonly notes: readonly string[];
}

/** Parses the container report. Returns null if the check did not run or its output is truncated. */
function parseContainerReport({ runtime }: UpgradeSpec, { checks }: Pick<NodeFacts, "checks">): ContainerReport | null {
  const fact = checks.get(`container:${nameOf(runtime)}`);
  if (fact?.kind !== "ran") return null;
  const [, words = "", ...notes] = fact.output.split("\n");
  const [state = "", sha256 = "", stop = ""] = words.split(" ");
  if (stop === "") return null;
  return { state, sha256, stopMs: (Number(stop) || 0) * 1000, notes: notes.filter((line) => line !== "") };
}

function readStatus(upgrade: UpgradeSpec, facts: NodeFacts): ServiceStatus {
  const seen = parseContainerReport(upgrade, facts);
  const of = (obstacle: string): ServiceStatus => ({ obstacle, differs: [], version: null });
  if (seen === null || seen.state === "silent") return of("not-observed");
  if (seen.state === "none") return of("no-service");
  if (seen.state === "doubled") return of("backup-running");
  const isReplaced = expectedArtifacts(upgrade).some(({ sha256 }) => sha256 === seen.sha256);
  const isCrashing = seen.state === "crashing";
  const isRunning = seen.state === "running" || seen.state === "restarting" || isCrashing;
  const said = readReportedVersion(upgrade, facts);
  return { ...serviceStatus(upgrade, { isReplaced, isRunning, isCrashing, said }, facts), notes: seen.notes };
}
