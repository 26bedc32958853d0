import { setTimeout as pause } from "node:timers/promises";
import type { NodeTarget } from "../../model/node/node.ts";
import { type ConnectFailure, isConnectFailure } from "./connect-failure.ts";
import type { Connect } from "./connection-pool.ts";
import type { SshConnection } from "./link.ts";

/** The maximum concurrent logins per address or bastion. By default, sshd starts dropping them at ten (MaxStartups). */
const LOGINS_AT_ONCE = 8;
const RETRIES = 2;

/** Makes one connection attempt, limited to `timeoutMs`. */
export type ConnectAttempt<Kind extends SshConnection> = (
  target: NodeTarget,
  bastion: Kind | null,
  timeoutMs: number,
) => Promise<Kind | ConnectFailure>;

/**
 * Adds retries and a concurrency limit to a connect function, within the target's connect timeout. Only connecting is
 * retried; a command that was sent to a node is never repeated.
 */
export function withConnectRetries<Kind extends SshConnection>(connectOnce: ConnectAttempt<Kind>): Connect<Kind> {
  const limiters = new Map<string, Limiter>();
  const limiterOf = (target: NodeTarget): Limiter => {
    const key = target.jump?.name ?? target.address;
    const known = limiters.get(key) ?? createLimiter(LOGINS_AT_ONCE);
    limiters.set(key, known);
    return known;
  };
  return (target, bastion) => limiterOf(target)(() => withRetries(target, bastion, connectOnce));
}

async function withRetries<Kind extends SshConnection>(
  target: NodeTarget,
  bastion: Kind | null,
  connectOnce: ConnectAttempt<Kind>,
): Promise<Kind | ConnectFailure> {
  const deadline = performance.now() + target.connectTimeoutMs;
  let previous: ConnectFailure | null = null;
  for (let attempt = 0; ; attempt++) {
    const result = await connectOnce(target, bastion, Math.max(1, deadline - performance.now()));
    if (!isConnectFailure(result)) return result;
    // A retry has only the rest of the time, so its timeout says less than the answer to the previous attempt.
    if (result.isTimeout && previous !== null) return previous;
    if (!result.mayRetry || attempt === RETRIES || target.connectsOnce) return result;
    previous = result;
    const wait = (0.5 + Math.random()) * 300 * 2 ** attempt;
    if (performance.now() + wait >= deadline) return result;
    await pause(wait);
  }
}

/** Runs async tasks in arrival order, with a limit on how many run at once. */
export type Limiter = <Result>(work: () => Promise<Result>) => Promise<Result>;

export function createLimiter(limit: number): Limiter {
  let inside = 0;
  const queue: (() => void)[] = [];
  return async (work) => {
    if (inside >= limit) await new Promise<void>((enter) => queue.push(enter));
    else inside++;
    try {
      return await work();
    } finally {
      // Pass the slot to the next waiting task, or free it.
      const enter = queue.shift();
      if (enter === undefined) inside--;
      else enter();
    }
  };
}
