import type { PublicKey } from "../../kit/ssh/public-key.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import type { OutcomeCode } from "../../model/node/node-outcome.ts";

/**
 * A failure to connect to a node. Nothing was sent, so a retry is always safe; `mayRetry` says whether it could help.
 */
export interface ConnectFailure {
  readonly kind: "failure";
  readonly outcome: OutcomeCode;
  readonly message: string;
  readonly mayRetry: boolean;
  /** True if the attempt ran out of time, rather than getting an answer. */
  readonly isTimeout?: true;
  /** The key of a host for which known_hosts has none. */
  readonly unknownKey?: PublicKey | undefined;
}

/** The phases of an SSH connection, in order. A timeout message names the phase that was reached. */
export type ConnectPhase = "TCP connection" | "SSH banner" | "key exchange" | "authentication";

const MAX_BANNER_LENGTH = 200;

export function connectFailure(outcome: OutcomeCode, message: string, mayRetry = false): ConnectFailure {
  return { kind: "failure", outcome, message, mayRetry };
}

/** Returns the failure for a connect timeout: `unreachable` before TCP is established, and `timed-out` after. */
export function connectTimedOut(target: NodeTarget, phase: ConnectPhase): ConnectFailure {
  const waited = `${formatHostPort(target)} did not answer within ${target.connectTimeoutMs / 1000} s (${phase})`;
  if (phase === "TCP connection") {
    const message = `${waited}: it is off, unreachable, or its address is wrong`;
    return { ...connectFailure("unreachable", message), isTimeout: true };
  }
  const advice = phase === "authentication" ? "; slow DNS on the node delays logins: raise connect_timeout" : "";
  return { ...connectFailure("timed-out", `${waited}${advice}`), isTimeout: true };
}

/**
 * Returns the failure for a peer that closed the connection. Before the login, it may be overloaded or not an SSH server.
 * During it, PAM has usually refused the account, and `banner` ends with its reason.
 */
export function connectionClosedFailure(
  target: NodeTarget,
  phase: ConnectPhase,
  detail: string,
  banner = "",
): ConnectFailure {
  if (phase === "TCP connection")
    return connectFailure("unreachable", `${formatHostPort(target)} cannot be reached: ${detail}`, true);

  const closed = `${formatHostPort(target)} closed the connection (${phase})`;
  if (phase !== "authentication") {
    const advice = "check that it is an SSH server and that its MaxStartups is high enough";
    return connectFailure("unreachable", `${closed}: ${detail}; ${advice}`, true);
  }

  const reason =
    banner
      .replace(/[\p{Cc}\s]+/gu, " ")
      .trim()
      .slice(-MAX_BANNER_LENGTH) || detail;
  const advice = `a node refuses logins while it boots and shortly before a scheduled shutdown (/run/nologin); otherwise check that the account ${target.user} may log in`;
  return connectFailure("unreachable", `${closed}: ${reason}; ${advice}`, true);
}

export function formatHostPort(target: NodeTarget): string {
  return target.address.includes(":") ? `[${target.address}]:${target.port}` : `${target.address}:${target.port}`;
}

export function isConnectFailure(result: object): result is ConnectFailure {
  return "kind" in result && result.kind === "failure";
}
