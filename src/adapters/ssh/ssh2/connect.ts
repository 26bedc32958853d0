import { type ConnectOnce, connector } from "../connect.ts";
import { isFailure } from "../connect-failure.ts";
import { type ConnectionPool, connectionPool } from "../connection-pool.ts";
import type { PrivateKeys } from "../keys/private-keys.ts";
import { identityOf, type KnownHosts } from "../known-hosts.ts";
import { dialDirectly, dialThrough } from "./dial.ts";
import { handshake } from "./handshake.ts";
import { type Ssh2Link, ssh2Link } from "./link.ts";

export interface ConnectSetting {
  readonly knownHosts: KnownHosts;
  readonly keys: PrivateKeys;
  readonly keepaliveIntervalMs: number;
}

/** Creates a connection pool that uses the ssh2 library in this process, which is cheaper than starting OpenSSH. */
export function ssh2Connections({ knownHosts, keys, keepaliveIntervalMs }: ConnectSetting): ConnectionPool {
  const connectOnce: ConnectOnce<Ssh2Link> = async (target, bastion, timeoutMs) => {
    const deadline = performance.now() + timeoutMs;
    const stream = await (bastion === null
      ? dialDirectly(target, timeoutMs)
      : dialThrough(bastion.client, target, timeoutMs));
    if (isFailure(stream)) return stream;
    const identity = identityOf(knownHosts, target.address, target.port);
    const left = Math.max(1, deadline - performance.now());
    const client = await handshake(stream, target, { identity, keys, timeoutMs: left, keepaliveIntervalMs });
    return isFailure(client) ? client : ssh2Link(client);
  };
  return connectionPool(connector(connectOnce));
}
