import type { MemoryNode, UnitRuntime } from "./memory-node.ts";

/** systemd gives up after so many starts within so many milliseconds (DefaultStartLimitBurst, DefaultStartLimitIntervalSec). */
const START_LIMIT = 5;
const START_INTERVAL_MS = 10_000;
/** RestartSec= where a unit does not say it. */
const RESTART_AFTER_MS = 100;

/** Time passes, in milliseconds: services that do not last die, and are started again where their unit says so. */
export function advanceTime(node: MemoryNode, ms: number): void {
  node.nowMs += ms;
  for (const [key, before] of node.runtime) {
    let runtime = before;
    while (runtime.turnsAtMs !== null && runtime.turnsAtMs <= node.nowMs)
      runtime = nextState(node, runtime, runtime.turnsAtMs);
    if (runtime !== before) node.runtime.set(key, runtime);
  }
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
