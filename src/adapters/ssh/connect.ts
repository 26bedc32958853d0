import { setTimeout as pause } from "node:timers/promises";
import type { NodeTarget } from "../../model/node/node.ts";
import { type ConnectFailure, isFailure } from "./connect-failure.ts";
import type { Connect } from "./connection-pool.ts";
import type { Link } from "./link.ts";

/** Logins in flight to one address or through one bastion: OpenSSH drops some from the tenth on (MaxStartups). */
const LOGINS_AT_ONCE = 8;
const RETRIES = 2;

/** One try, which has so many milliseconds. */
export type ConnectOnce<Kind extends Link> = (
  target: NodeTarget,
  bastion: Kind | null,
  timeoutMs: number,
) => Promise<Kind | ConnectFailure>;

/**
 * Connects and logs in, within the target's connect timeout, retries included. Only what may help is tried again, and
 * only here: once something was sent to a node nothing is ever repeated (pitfalls 58, 62).
 */
export function connector<Kind extends Link>(connectOnce: ConnectOnce<Kind>): Connect<Kind> {
  const limiters = new Map<string, Limiter>();
  const limiterOf = (target: NodeTarget): Limiter => {
    const key = target.jump?.name ?? target.address;
    const known = limiters.get(key) ?? limiter(LOGINS_AT_ONCE);
    limiters.set(key, known);
    return known;
  };
  return (target, bastion) => limiterOf(target)(() => withRetries(target, bastion, connectOnce));
}

async function withRetries<Kind extends Link>(
  target: NodeTarget,
  bastion: Kind | null,
  connectOnce: ConnectOnce<Kind>,
): Promise<Kind | ConnectFailure> {
  const deadline = performance.now() + target.connectTimeoutMs;
  for (let attempt = 0; ; attempt++) {
    const result = await connectOnce(target, bastion, Math.max(1, deadline - performance.now()));
    if (!isFailure(result) || !result.mayRetry || attempt === RETRIES || target.connectsOnce) return result;
    const wait = (0.5 + Math.random()) * 300 * 2 ** attempt;
    if (performance.now() + wait >= deadline) return result;
    await pause(wait);
  }
}

/** Lets at most `limit` pieces of work through at one time, first come first served. */
export type Limiter = <Result>(work: () => Promise<Result>) => Promise<Result>;

export function limiter(limit: number): Limiter {
  let inside = 0;
  const queue: (() => void)[] = [];
  return async (work) => {
    if (inside >= limit) await new Promise<void>((enter) => queue.push(enter));
    else inside++;
    try {
      return await work();
    } finally {
      // The place passes on to the next in line, or becomes free.
      const enter = queue.shift();
      if (enter === undefined) inside--;
      else enter();
    }
  };
}
