import type { Artifact, Watched } from "./upgrade-operation.ts";

/**
 * `backup` as in upgrade-effect.ts, with what the container is made from in `container/`. Where an effect has `from`, that is the backup of
 * a container that is made again; null: it is to be as the present one, with a new image.
 */
export interface ContainerReplacement {
  readonly container: string;
  readonly backup: string;
}

/**
 * How an upgrade replaces a container (DESIGN §3.5): `NAME.new` is made beside the running one, then NAME becomes `NAME.bak` and `NAME.new`
 * becomes NAME. Each effect looks first which of the three there are, so that it may be done again from every state between.
 */
export type ContainerOperation =
  | ({
      /** Fails where the container cannot be replaced without a loss; else what it is made from is kept. */
      readonly do: "keep-container";
      readonly from: string | null;
      /** Files of the node that the container must see through its mounts. */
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
  /** It keeps no restart policy, so that no restart of the daemon brings back what was stopped. */
  | ({ readonly do: "stop-container" } & ContainerReplacement)
  | ({ readonly do: "swap-container" } & ContainerReplacement)
  | ({ readonly do: "start-container" } & ContainerReplacement)
  | ({
      /** As `watch-service`. The old container is removed once the new one is healthy, unless something would be lost with it. */
      readonly do: "watch-container";
      /** A line for sh that prints the version. */
      readonly says: string;
    } & ContainerReplacement &
      Watched)
  | ({ readonly do: "drop-container"; readonly from: string | null } & ContainerReplacement)
  /** These take an upgrade back, each its part. They do nothing where it has not stopped the container, and wait for the daemon. */
  | ({ readonly do: "undo-container-start" } & ContainerReplacement)
  | ({ readonly do: "undo-container-swap" } & ContainerReplacement)
  | ({ readonly do: "undo-container-stop"; readonly waitMs: number } & ContainerReplacement);
