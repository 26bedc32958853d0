import type { MemoryNode, UnitRuntime } from "./memory-node.ts";

/** systemd gives up after this many starts within `START_INTERVAL_MS` (its DefaultStartLimitBurst). */
const START_LIMIT = 5;
const START_INTERVAL_MS = 10_000;
/** The default of systemd's `RestartSec=`, in milliseconds. */
const RESTART_AFTER_MS = 100;

/** Advances a simulated node's clock by `ms`. Crashing services fail, and restart if their unit says so. */
export function advanceTime(node: MemoryNode, ms: number): void {
  node.nowMs += ms;
  for (const [key, before] of node.runtime) {
    let runtime = before;
    while (runtime.turnsAtMs !== null && runtime.turnsAtMs <= node.nowMs)
      runtime = nextState(node, runtime, runtime.turnsAtMs);
    if (runtime !== before) node.runtime.set(key, runtime);
  }
}

/** Returns whether a service or container of the node is going to crash or restart by itself. */
export function willChange({ runtime, engine }: MemoryNode): boolean {
  return engine.crashing.size > 0 || [...runtime.values()].some(({ turnsAtMs }) => turnsAtMs !== null);
}

export function newInvocation(node: MemoryNode): string {
  node.starts += 1;
  return node.starts.toString(16).padStart(32, "0");
}

function nextState(node: MemoryNode, runtime: UnitRuntime, atMs: number): UnitRuntime {
  const lastsMs = runtime.crash?.afterMs ?? 0;
  if (runtime.activeState === "activating") {
    const started = { activeState: "active", subState: "running", sinceMs: atMs, turnsAtMs: atMs + lastsMs } as const;
    return { ...runtime, ...started, invocation: newInvocation(node) };
  }

  const failure = { ...runtime, activeState: "failed", subState: "failed", turnsAtMs: null } as const;
  if (runtime.loaded.definition.restart === "no") return { ...failure, result: "exit-code" };

  const restarts = runtime.restarts + 1;
  const tooOften = (lastsMs + RESTART_AFTER_MS) * START_LIMIT <= START_INTERVAL_MS;
  if (tooOften && restarts >= START_LIMIT) return { ...failure, result: "start-limit-hit", restarts };

  const waiting = { activeState: "activating", subState: "auto-restart", turnsAtMs: atMs + RESTART_AFTER_MS } as const;
  return { ...runtime, ...waiting, result: "exit-code", restarts };
}
