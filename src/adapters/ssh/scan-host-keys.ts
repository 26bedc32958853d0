import { inParallel } from "../../kit/in-parallel.ts";
import { knownHostName } from "../../kit/ssh/host-names.ts";
import { formatPublicKey } from "../../kit/ssh/public-key.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import type { HostKeyScanner, ScannedKey } from "../../ports/host-key-scanner.ts";
import { isConnectFailure } from "./connect-failure.ts";
import type { ConnectionPool } from "./connection-pool.ts";
import { openConnections } from "./connections.ts";
import { NO_KEY_FILE } from "./keys/private-keys.ts";

const SCANS_AT_ONCE = 32;

export function hostKeyScanner(given: NodeJS.ProcessEnv): HostKeyScanner {
  // Only a jump host needs a login.
  const hasKey = Boolean(given.ROLLCALL_SSH_KEY_FILE || given.SSH_AUTH_SOCK);
  const environment = hasKey ? given : { ...given, ROLLCALL_SSH_KEY_FILE: NO_KEY_FILE };
  return async (targets, before) => {
    const results = new Map<string, ScannedKey>();
    let knownHosts = before;
    for (const [, level] of [...Map.groupBy(targets, jumpCount)].sort(([a], [b]) => a - b)) {
      const opened = await openConnections({ knownHostsFile: "", knownHosts, environment });
      if (opened.kind === "trouble") return new Map(targets.map(({ name }) => [name, { error: opened.message }]));

      try {
        await inParallel(level, SCANS_AT_ONCE, async (target) => {
          const result = await scan(opened.pool, target);
          results.set(target.name, result);
          if ("key" in result)
            knownHosts += `\n${knownHostName(target.address, target.port)} ${formatPublicKey(result.key)}`;
        });
      } finally {
        await opened.pool.close();
      }
    }
    return results;
  };
}

function jumpCount({ jump }: NodeTarget): number {
  return jump === null ? 0 : 1 + jumpCount(jump);
}

/** A connection to an unknown host ends before the login, and its failure has the key. */
async function scan(pool: ConnectionPool, target: NodeTarget): Promise<ScannedKey> {
  const result = await pool.lease(target);
  if (!isConnectFailure(result)) throw new Error(`${target.name} was scanned although its host key is known`);
  return result.unknownKey === undefined ? { error: result.message } : { key: result.unknownKey };
}
