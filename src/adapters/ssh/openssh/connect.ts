import { mkdtemp, realpath, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ExpectedError } from "../../../kit/expected-error.ts";
import type { KnownHosts } from "../../../kit/ssh/known-hosts.ts";
import { lookUpHostIdentity } from "../../../kit/ssh/known-hosts.ts";
import type { NodeTarget } from "../../../model/node/node.ts";
import { gitFileStatus } from "../../secrets/git-file-status.ts";
import { type ConnectAttempt, withConnectRetries } from "../connect.ts";
import { connectFailure, isConnectFailure } from "../connect-failure.ts";
import { type ConnectionPool, connectionPool } from "../connection-pool.ts";
import { keepaliveCount } from "../keepalive.ts";
import type { PrivateKeys } from "../keys/private-keys.ts";
import { startAgent } from "./agent.ts";
import { type OpensshLink, opensshLink } from "./link.ts";
import { startOpensshMaster } from "./login.ts";
import { quoteProxyWord, requireSsh, sshOption } from "./program.ts";

export interface OpensshConnectOptions {
  readonly knownHosts: KnownHosts;
  readonly keys: PrivateKeys;
  readonly keepaliveIntervalMs: number;
  /** The file named by ROLLCALL_SSH_CONFIG, or null to read no ssh_config at all, not even the user's. */
  readonly configFile: string | null;
}

/**
 * Creates a connection pool that uses the OpenSSH client, which supports certificates, hardware keys and proxies. Each
 * node has one master connection that its sessions share.
 */
export function opensshConnections(setting: OpensshConnectOptions): ConnectionPool {
  let preparing: Promise<Workplace> | undefined;
  let connections = 0;
  const connectOnce: ConnectAttempt<OpensshLink> = async (target, bastion, timeoutMs) => {
    preparing ??= prepare(setting);
    const place = await preparing;
    const socket = join(place.directory, String(++connections));
    const { offers, certificates } = setting.keys;
    const certificate = certificates === null ? null : await certificates.for(target.user);
    if (certificate !== null && "message" in certificate) return connectFailure("auth-failed", certificate.message);

    if (certificate !== null) await writeFile(`${socket}-cert.pub`, `${certificate.line}\n`, { mode: 0o600 });
    const words = [
      ...place.words,
      ...sshOption("ControlPath", socket),
      ...sshOption("ServerAliveCountMax", String(keepaliveCount(target))),
      ...(certificate === null ? [] : sshOption("CertificateFile", `${socket}-cert.pub`)),
      ...wordsFor(target, bastion),
    ];

    const identity = lookUpHostIdentity(setting.knownHosts, target.address, target.port);
    const stderr = await startOpensshMaster(target, { words, identity, offers, certificate, timeoutMs });
    return isConnectFailure(stderr) ? stderr : opensshLink(stderr, socket);
  };
  const pool = connectionPool(withConnectRetries(connectOnce));

  return {
    ...pool,
    async close() {
      await pool.close();
      await (await preparing)?.remove();
    },
  };
}

interface Workplace {
  readonly directory: string;
  readonly words: readonly string[];
  remove(): Promise<void>;
}

/** Creates the temporary files and options for `ssh`, which exclude the user's own settings and known hosts. */
async function prepare({
  knownHosts,
  keys,
  keepaliveIntervalMs,
  configFile,
}: OpensshConnectOptions): Promise<Workplace> {
  await requireSsh();
  if (configFile !== null) await refuseCommitted(configFile);

  const directory = await mkdtemp(join(tmpdir(), "rollcall-ssh-"));
  const file = (name: string) => join(directory, name);
  await writeFile(file("known_hosts"), knownHosts.text, { mode: 0o600 });

  const named = keys.offers.flatMap(({ method }) => (method.type === "publickey" ? [method.key] : []));
  const [given] = keys.offers.flatMap(({ method }) => (method.type === "agent" ? [method.agent] : []));
  const stopAgent = named.length > 0 ? await startAgent(file("agent"), named) : () => {};
  const settings: Readonly<Record<string, string>> = {
    BatchMode: "yes",
    StrictHostKeyChecking: "yes",
    UpdateHostKeys: "no",
    CheckHostIP: "no",
    VerifyHostKeyDNS: "no",
    NoHostAuthenticationForLocalhost: "no",
    PreferredAuthentications: "publickey",
    ForwardAgent: "no",
    ClearAllForwardings: "yes",
    RemoteCommand: "none",
    PermitLocalCommand: "no",
    ServerAliveInterval: String(Math.max(1, Math.round(keepaliveIntervalMs / 1000))),
    IdentityFile: "none",
  };

  return {
    directory,
    words: [
      ...(configFile === null ? ["-F", "none"] : ["-F", configFile, "-o", "KnownHostsCommand=none"]),
      ...Object.entries(settings).flatMap(([key, value]) => ["-o", `${key}=${value}`]),
      ...sshOption("UserKnownHostsFile", file("known_hosts")),
      ...sshOption("GlobalKnownHostsFile", "/dev/null"),
      ...sshOption("IdentityAgent", named.length > 0 ? file("agent") : (given ?? "none")),
    ],
    async remove() {
      stopAgent();
      // The retries allow for an `ssh` that is just starting, and creates its log here.
      await rm(directory, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}

/**
 * Rejects an ssh_config that is in a git repository. It can run programs on the controller, so committers must not
 * control it.
 */
export async function refuseCommitted(file: string): Promise<void> {
  const path = await realpath(file).catch((error: NodeJS.ErrnoException) => {
    const hint = "name a readable file, or unset ROLLCALL_SSH_CONFIG";
    throw new ExpectedError(`${file}: ${error.code}`, { code: "ssh-config", hint, cause: error });
  });
  if (gitFileStatus(path, process.env).kind === "kept-out") return;
  throw new ExpectedError(`${file} is in a git repository, and an ssh_config can run programs`, {
    code: "ssh-config",
    hint: "keep it on this machine only, outside of any clone",
  });
}

function wordsFor(target: NodeTarget, bastion: OpensshLink | null): string[] {
  const { address, port, user } = target;
  const through = bastion === null ? [] : ["-o", `ProxyCommand=${proxyCommand(target, bastion)}`];
  return [...through, ...sshOption("HostName", address), "-p", String(port), "-l", user, "--", address];
}

/**
 * Builds the ProxyCommand that tunnels through the bastion's connection. Each word is quoted because a shell runs it.
 */
function proxyCommand({ address, port }: NodeTarget, bastion: OpensshLink): string {
  return ["ssh", "-W", `[${address}]:${port}`, ...bastion.through].map(quoteProxyWord).join(" ");
}
