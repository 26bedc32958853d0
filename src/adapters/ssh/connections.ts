import { readFile } from "node:fs/promises";
import { ExpectedError } from "../../kit/expected-error.ts";
import type { KnownHosts } from "../../kit/ssh/known-hosts.ts";
import { lookUpHostIdentity, parseKnownHosts } from "../../kit/ssh/known-hosts.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import type { ConnectionPool } from "./connection-pool.ts";
import { KEEPALIVE_INTERVAL_MS } from "./keepalive.ts";
import { type PrivateKeys, readPrivateKeys, type SshKeyProblem } from "./keys/private-keys.ts";
import { type Dial, ssh2Connections } from "./ssh2/connect.ts";

export interface ConnectionOptions {
  /** The path of `roster/known_hosts`. A missing file is treated as empty. */
  readonly knownHostsFile: string;
  /** The known_hosts content to use instead of reading the file. */
  readonly knownHosts?: string;
  /** The environment that provides SSH_AUTH_SOCK and the ROLLCALL_SSH_* variables. */
  readonly environment: NodeJS.ProcessEnv;
  /** The SSH keepalive interval, 5,000 ms by default. */
  readonly keepaliveIntervalMs?: number;
  /** Replaces this machine's network. The OpenSSH client cannot use it, and is then never started. */
  readonly dial?: Dial;
}

export interface SshConnections {
  readonly kind: "connections";
  readonly pool: ConnectionPool;
  readonly knownHosts: KnownHosts;
}

/** Creates a connection pool that picks the ssh2 library or the OpenSSH client for each target. */
export async function openConnections(options: ConnectionOptions): Promise<SshConnections | SshKeyProblem> {
  const { environment, keepaliveIntervalMs = KEEPALIVE_INTERVAL_MS } = options;
  const keys = await readPrivateKeys(environment);
  if (keys.kind === "trouble") return keys;

  const given = options.knownHosts;
  const knownHosts = given === undefined ? await readKnownHosts(options.knownHostsFile) : parseKnownHosts(given);
  const setting = { knownHosts, keys, keepaliveIntervalMs, configFile: environment.ROLLCALL_SSH_CONFIG || null };
  const own = ssh2Connections(setting, options.dial);

  let program: Promise<ConnectionPool> | undefined;
  const poolFor = (target: NodeTarget): ConnectionPool | Promise<ConnectionPool> => {
    if (options.dial !== undefined || !needsProgram(target, keys, knownHosts)) return own;
    program ??= import("./openssh/connect.ts").then(({ opensshConnections }) => opensshConnections(setting));
    return program;
  };

  const pool: ConnectionPool = {
    lease: async (target) => (await poolFor(target)).lease(target),
    leaseAgain: async (target) => (await poolFor(target)).leaseAgain(target),
    async close() {
      await Promise.all([own.close(), program?.then((opened) => opened.close())]);
    },
  };
  return { kind: "connections", pool, knownHosts };
}

/**
 * Returns true if the target or any of its jump hosts needs the OpenSSH client. ssh2 supports neither user nor host
 * certificates.
 */
function needsProgram(target: NodeTarget, keys: PrivateKeys, knownHosts: KnownHosts): boolean {
  return (
    target.transport === "openssh" ||
    keys.certificates !== null ||
    lookUpHostIdentity(knownHosts, target.address, target.port).authorityOnly ||
    (target.jump !== null && needsProgram(target.jump, keys, knownHosts))
  );
}

async function readKnownHosts(file: string): Promise<KnownHosts> {
  try {
    return parseKnownHosts(await readFile(file, "utf8"));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") return parseKnownHosts("");
    const hint = "make it a readable file in OpenSSH's format";
    throw new ExpectedError(`${file}: ${message}`, { code: "known-hosts-unreadable", hint, cause: error });
  }
}
