import { cpuUsage } from "node:process";
import { createContext, Script } from "node:vm";

const CPU_LIMIT_MS = 1000;

/** What `withTimeLimit` returns for a task that it had to stop. */
export const TIMED_OUT: unique symbol = Symbol("timed out");

let runner: { readonly script: Script; readonly context: { task?: () => unknown } } | undefined;

/**
 * Runs a task that users' text may keep busy without end, such as a regular expression, for at most a second of CPU.
 * `reset` discards whatever a stopped task has left half done.
 */
export function withTimeLimit<Result>(
  task: () => Result,
  reset: () => void = () => {},
  timeout = CPU_LIMIT_MS,
): Result | typeof TIMED_OUT {
  runner ??= { script: new Script("task()"), context: createContext({}) };
  runner.context.task = task;

  const before = cpuMs();
  try {
    return runner.script.runInContext(runner.context, { timeout }) as Result;
  } catch (error) {
    if ((error as { code?: string }).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
  }

  reset();
  // On a busy machine the task may have had little CPU time, so retry with a longer timeout.
  return cpuMs() - before < CPU_LIMIT_MS * 0.7 ? withTimeLimit(task, reset, timeout * 3) : TIMED_OUT;
}

/** Returns a function that says whether more than a number of milliseconds of CPU time were used since this call. */
export function startCpuTimer(): (limitMs: number) => boolean {
  const wallBefore = Date.now();
  const cpuBefore = cpuMs();
  // Reading the clock is much cheaper than the system call for the CPU time.
  return (limitMs) => Date.now() - wallBefore > limitMs && cpuMs() - cpuBefore > limitMs;
}

function cpuMs(): number {
  return cpuUsage().user / 1000;
}
