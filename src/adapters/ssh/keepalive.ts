import type { NodeTarget } from "../../model/node/node.ts";

export const KEEPALIVE_INTERVAL_MS = 5000;

const MIN_COUNT = 6;

/**
 * Returns the number of unanswered keepalives after which a connection counts as dead. sshd answers none while it opens
 * a login session, so they must not end that wait before `connect_timeout` does.
 */
export function keepaliveCount({ connectTimeoutMs }: NodeTarget): number {
  return Math.max(MIN_COUNT, Math.ceil(connectTimeoutMs / KEEPALIVE_INTERVAL_MS));
}
