import type { Artifact, RecoveryChecks, ServiceWatchSettings } from "./upgrade-operation.ts";

/**
 * The container to replace and its backup directory, which stores the container's settings in `container/`. An
 * operation's `from` names a backup to recreate the container from, or is null to reuse the current settings with a new
 * image.
 */
export interface ContainerReplacement {
  readonly container: string;
  readonly backup: string;
}

/**
 * The operations that replace a container. `NAME.new` is created next to the running container, then `NAME` is renamed
 * to `NAME.bak` and `NAME.new` to `NAME`. Each operation first checks which of the three exist, so it can be repeated
 * after an interruption.
 */
export type ContainerOperation =
  | ({
      /** Saves the container's settings, and fails if replacing the container would lose data. */
      readonly do: "keep-container";
      readonly from: string | null;
      /** The paths on the node that must be visible in the container through its mounts. */
      readonly configs: readonly string[];
    } & ContainerReplacement)
  | {
      readonly do: "fetch-image";
      readonly artifacts: readonly Artifact[];
      readonly from: string | null;
    }
  | ({
      readonly do: "make-container";
      readonly artifacts: readonly Artifact[];
      readonly from: string | null;
    } & ContainerReplacement)
  /** Stops the container and clears its restart policy, so that restarting the daemon does not start it again. */
  | ({ readonly do: "stop-container" } & ContainerReplacement)
  | ({ readonly do: "swap-container" } & ContainerReplacement)
  | ({ readonly do: "start-container" } & ContainerReplacement)
  | ({
      /**
       * Watches the new container like `watch-service`. Once it is healthy, the old container is removed unless that
       * would lose data.
       */
      readonly do: "watch-container";
      /** A shell command that prints the version. */
      readonly says: string;
    } & ContainerReplacement &
      ServiceWatchSettings)
  | ({ readonly do: "drop-container"; readonly from: string | null } & ContainerReplacement)
  /**
   * Each `undo-` operation reverses one part of an upgrade. They wait for the daemon, and do nothing if the upgrade
   * never stopped the container.
   */
  | ({ readonly do: "undo-container-start" } & ContainerReplacement)
  | ({ readonly do: "undo-container-swap" } & ContainerReplacement)
  | ({
      readonly do: "undo-container-stop";
      readonly waitMs: number;
      readonly health?: RecoveryChecks;
    } & ContainerReplacement);
