import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Action } from "../contract.ts";
import type { Runtime } from "./runtimes/contract.ts";
import type { ActionName, UpgradeSpec } from "./upgrade-spec.ts";

/** What a node is at, for who watches an upgrade: the words of the source. */
export type Phase = "PREPARING" | "STOPPED" | "MUTATING" | "STARTING" | "VERIFYING";

/** One action of an upgrade (DESIGN §3.5), whatever starts and stops the service. */
interface UpgradeAction {
  readonly phase: Phase;
  /** How long one of its programs may run, milliseconds, where the profile says nothing else. */
  timeoutMs(runtime: Runtime, upgrade: UpgradeSpec, facts: NodeFacts): number;
  operations(runtime: Runtime, upgrade: UpgradeSpec): Action["operations"];
  /** Run newest first: stop, files, then definitions read again and the old version started. */
  undo(runtime: Runtime, upgrade: UpgradeSpec): Action["operations"];
}

const SECOND = 1000;
export const MINUTE = 60_000;

export const UPGRADE_ACTIONS: Readonly<Record<ActionName, UpgradeAction>> = {
  backup_state: {
    phase: "PREPARING",
    timeoutMs: () => MINUTE,
    operations: (runtime, upgrade) => runtime.backUp(upgrade),
    // It stays, for who wants to know what happened.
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
    // Definitions are read again once they are back: that is the way back of stop_node, just before the start.
    undo: () => [],
  },
  start_node: {
    phase: "STARTING",
    timeoutMs: (runtime, upgrade, facts) => Math.max(30 * SECOND, runtime.startMs(upgrade, facts) + 10 * SECOND),
    operations: (runtime, upgrade) => runtime.start(upgrade),
    undo: (runtime, upgrade) => runtime.undoStart(upgrade),
  },
};
