import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Action } from "../contract.ts";
import type { ServiceRuntime } from "./runtimes/contract.ts";
import type { ActionName, UpgradeSpec } from "./upgrade-spec.ts";

/** The phase of an upgrade on a node, as shown in progress output. */
export type UpgradePhase = "PREPARING" | "STOPPED" | "MUTATING" | "STARTING" | "VERIFYING";

/** The definition of one upgrade action, independent of the service's runtime. */
interface UpgradeAction {
  readonly phase: UpgradePhase;
  /** Returns the default timeout for each of the action's programs, in milliseconds. A profile can set another. */
  timeoutMs(runtime: ServiceRuntime, upgrade: UpgradeSpec, facts: NodeFacts): number;
  operations(runtime: ServiceRuntime, upgrade: UpgradeSpec): Action["operations"];
  /** Returns the operations that undo the action. A rollback runs these for the completed actions in reverse order. */
  undo(runtime: ServiceRuntime, upgrade: UpgradeSpec): Action["operations"];
}

const SECOND = 1000;
export const MINUTE = 60_000;

export const UPGRADE_ACTIONS: Readonly<Record<ActionName, UpgradeAction>> = {
  backup_state: {
    phase: "PREPARING",
    timeoutMs: () => MINUTE,
    operations: (runtime, upgrade) => runtime.backUp(upgrade),
    // The backup is kept after a rollback, for troubleshooting.
    undo: () => [],
  },
  acquire_artifact: {
    phase: "PREPARING",
    timeoutMs: () => 5 * MINUTE,
    operations: (runtime, upgrade) => runtime.acquire(upgrade),
    undo: (runtime, upgrade) => runtime.discard(upgrade),
  },
  verify_artifact: {
    phase: "PREPARING",
    timeoutMs: (_runtime, { artifacts }) =>
      artifacts.some(({ member }) => member !== undefined) ? 5 * MINUTE : 30 * SECOND,
    operations: (runtime, upgrade) => runtime.verify(upgrade),
    undo: () => [],
  },
  stop_node: {
    phase: "STOPPED",
    // A database that is killed while it writes is worse than an upgrade that takes longer.
    timeoutMs: (runtime, upgrade, facts) => Math.max(MINUTE, runtime.stopMs(upgrade, facts) + 10 * SECOND),
    operations: (runtime, upgrade) => runtime.stop(upgrade),
    undo: (runtime, upgrade) => runtime.undoStop(upgrade),
  },
  install_artifact: {
    phase: "MUTATING",
    timeoutMs: () => 30 * SECOND,
    operations: (runtime, upgrade) => runtime.install(upgrade),
    undo: (runtime, upgrade) => runtime.undoInstall(upgrade),
  },
  write_configs: {
    phase: "MUTATING",
    timeoutMs: () => 30 * SECOND,
    operations: (runtime, upgrade) => runtime.writeConfigs(upgrade),
    undo: (runtime, upgrade) => runtime.undoConfigs(upgrade),
  },
  reload_daemon: {
    phase: "MUTATING",
    timeoutMs: () => 10 * SECOND,
    operations: (runtime, upgrade) => runtime.reload(upgrade),
    // The rollback of `stop_node` reloads the restored unit files just before it starts the service.
    undo: () => [],
  },
  start_node: {
    phase: "STARTING",
    timeoutMs: (runtime, upgrade, facts) => Math.max(30 * SECOND, runtime.startMs(upgrade, facts) + 10 * SECOND),
    operations: (runtime, upgrade) => runtime.start(upgrade),
    undo: (runtime, upgrade) => runtime.undoStart(upgrade),
  },
};
