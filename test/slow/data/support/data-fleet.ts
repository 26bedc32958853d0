import { existsSync, readFileSync } from "node:fs";
import { expect } from "vitest";
import { FleetRepository } from "../../../fleet/command-line.ts";
import type { FleetOptions } from "../../../fleet/fleet.ts";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { type ComposeFleet, startComposeFleet, trustRegistry } from "../../compose/support/compose-fleet.ts";
import { sh } from "../../compose/support/docker-node.ts";
import { logIn, REGISTRY, type Registry } from "../../compose/support/registry.ts";
import { useCheapKey } from "./cheap-key.ts";
import { Writer } from "./writer.ts";

export const PASSWORD = "correct-horse-battery";
export const SCRIPT = "sh /var/lib/rollcall/backup/backup";

export const FLEET_FILE = `version: 3
generation: 1
counters: derived
defaults: { user: ops, connect_timeout: 20s, step_timeout: 180s }
rollout: { health_wait: 300ms, health_timeout: 120s }
secrets: { env: [BACKUP_KEY, NEXT_KEY] }
`;

/** For a fleet on which an earlier release runs too. */
export const EARLIER_FLEET_FILE = FLEET_FILE.replace("version: 3", "version: 2");

export function backupRole(keys = ""): string {
  const repository = keys.includes("repository:") ? "" : 'repository: "sftp:vault:backups",';
  const password = keys.includes("password:") ? "" : 'password: { secret_ref: "env:BACKUP_KEY" },';
  return `role: backup\ndescription: Backups.\nresources: [{ type: backup, ${repository} ${password} ${keys} }]\n`;
}

/** Lets a stack get new images, and has the failed ones rolled back, unless its keys decide that. */
export function withPolicy(keys: string): string {
  return /holds_data|rollback_data/.test(keys) ? keys : `holds_data: [], ${keys}`;
}

export function shopRole(keys = "", role = "shop"): string {
  return `role: ${role}
description: The shop.
health: [{ http_ok: "http://127.0.0.1/cgi-bin/index.cgi" }]
resources: [{ type: compose, name: shop, source: shop, ${withPolicy(keys)} }]
`;
}

export function shopStack(tag = "1"): string {
  const store = (name: string, test: string): string => `  ${name}:
    <<: *common
    command: [${name}]
    volumes: ["${name}:/data"]
    healthcheck: { test: "${test}", interval: 30s, start_period: 120s, start_interval: 500ms }`;
  return `x-common: &common { image: "${REGISTRY}/stores:1", restart: unless-stopped }
services:
${store("postgres", "pg_isready -h 127.0.0.1")}
    stop_signal: SIGINT
${store("mariadb", "mariadb -h 127.0.0.1 --skip-ssl -e 'select 1'")}
${store("redis", "redis-cli -e dbsize")}
  app:
    image: "${REGISTRY}/stores:${tag}"
    restart: unless-stopped
    command: [serve]
    environment: [PG_HOST=postgres, MARIA_HOST=mariadb, REDIS_HOST=redis]
    ports: ["80:8000"]
    volumes: ["ledger:/data", "./uploads:/uploads"]
    depends_on: { postgres: &healthy { condition: service_healthy }, mariadb: *healthy, redis: *healthy }
volumes: { postgres: {}, mariadb: {}, redis: {}, ledger: {} }
`;
}

/** Docker hosts with restic. The registry's node is also `vault`, which keeps the repositories and serves them by SFTP. */
export class DataFleet {
  /** A benchmark turns this off, to measure restic as users have it. */
  static usesCheapKeys = true;

  readonly writer = new Writer();
  readonly fleet: ComposeFleet;
  readonly repository: FleetRepository;
  readonly nodes: readonly FleetNode[];
  readonly vault: FleetNode;
  readonly registry: Registry;
  /** Everything that rollcall has printed. */
  printed = "";
  /** The password with which the vault's repositories are created. */
  password = PASSWORD;
  readonly #cheapened = new Set<string>();

  private constructor(fleet: ComposeFleet, environment: Readonly<Record<string, string>>) {
    this.fleet = fleet;
    this.nodes = fleet.nodes;
    this.vault = fleet.registryNode;
    this.registry = fleet.registry;
    this.repository = new FleetRepository(fleet, {
      BACKUP_KEY: PASSWORD,
      NEXT_KEY: `${PASSWORD}-staple`,
      ...environment,
    });
  }

  static async start(id: string, count: number, disk?: FleetOptions["disk"], environment = {}): Promise<DataFleet> {
    const started = new DataFleet(await startComposeFleet(id, count, [], disk), environment);
    for (const tag of ["1", "2"]) await started.registry.pushStores(tag);
    await Promise.all(started.nodes.map((node) => started.#connect(node)));
    started.repository.writeFleet({ backup: backupRole() });
    started.repository.write({ "roster/fleet.yaml": FLEET_FILE });
    return started;
  }

  async stop(): Promise<void> {
    this.repository.remove();
    await this.fleet.stop();
  }

  /** Commits files, and gives nodes their roles. */
  commit(files: Readonly<Record<string, string>>, roles: Readonly<Record<string, readonly string[]>> = {}): void {
    this.repository.write(files);
    for (const [name, list] of Object.entries(roles)) {
      const path = `roster/nodes/${name}.yaml`;
      this.repository.write({
        [path]: this.repository.read(path).replace(/^roles: .*/m, `roles: ${JSON.stringify(list)}`),
      });
    }
    this.repository.commit();
  }

  /** Runs a command, expects its exit code, and returns its output with single spaces. */
  async run(code: number, ...words: string[]): Promise<string> {
    const { code: actual, stdout, stderr } = await this.repository.rollcall(...words);
    this.printed += stdout + stderr;
    expect(actual, `rollcall ${words.join(" ")}\n${stdout}${stderr}`).toBe(code);
    if (DataFleet.usesCheapKeys) await this.#cheapenNewKeys();
    return (stdout + stderr).replace(/\s+/g, " ");
  }

  /** Types the first command of an output that matches, as it is printed. */
  runPrinted(code: number, output: string, pattern: RegExp): Promise<string> {
    const commands = [...output.matchAll(/rollcall ((?:restore|rollback) .*?--reason) \S+/g)].map(([, words]) => words);
    const found = commands.find((one) => pattern.test(one));
    expect(found, output).toBeDefined();
    return this.run(code, ...found.split(" "), "a test");
  }

  /** Replaces a node's machine, as its provider would, and commits the new host key. */
  async rebuild(node: FleetNode): Promise<void> {
    await node.wipe();
    await node.start();
    await sh(node, trustRegistry(await this.#vaultAddress()));
    await this.#connect(node);
    this.commit({ "roster/known_hosts": readFileSync(this.fleet.knownHostsFile, "utf8") });
  }

  listObservedRefs(): readonly string[] {
    const refs = this.repository.git("for-each-ref", "--format=%(refname)").split("\n");
    return refs.filter((ref) => ref.includes("observed"));
  }

  loseObservedState(): void {
    const refs = this.listObservedRefs();
    expect(refs).not.toEqual([]);
    for (const ref of refs) this.repository.git("update-ref", "-d", ref);
  }

  /** Runs what the node's timer runs, and returns systemd's result. */
  async night(node: FleetNode): Promise<string> {
    const script =
      "systemctl reset-failed; systemctl start rollcall-backup 2>/dev/null; systemctl show -P Result rollcall-backup";
    return (await node.exec(script, { timeoutMs: 600_000 })).stdout.trim();
  }

  /** Asks the vault, not rollcall, which snapshots a node's repository has. */
  async snapshotFiles(name: string): Promise<string[]> {
    return (await sh(this.vault, `ls ~deploy/backups/${name}/snapshots`)).split("\n").filter(Boolean);
  }

  async #cheapenNewKeys(): Promise<void> {
    for (const { name } of this.nodes) {
      const repository = `/home/deploy/backups/${name}`;
      if (this.#cheapened.has(name) || !existsSync(`${this.vault.root}${repository}/config`)) continue;

      this.#cheapened.add(name);
      await useCheapKey(this.vault, repository, this.password);
    }
  }

  async #vaultAddress(): Promise<string> {
    return (await sh(this.vault, "hostname -I")).split(" ")[0];
  }

  /** It also keeps the first backup of a new repository from starting in the middle of some test. */
  async #connect(node: FleetNode): Promise<void> {
    const { type, base64 } = this.vault.hostKey;
    const address = await this.#vaultAddress();
    await logIn(node);
    await sh(
      node,
      `umask 077; mkdir -p /root/.ssh; cd /root/.ssh
echo '${readFileSync(this.fleet.keyFile, "utf8")}' >vault
echo '${address} ${type} ${base64}' >known_hosts
printf 'Host vault\\nHostName ${address}\\nUser deploy\\nIdentityFile ~/.ssh/vault\\nKexAlgorithms curve25519-sha256\\nConnectTimeout 5\\nServerAliveInterval 3\\n' >config
systemctl -q mask rollcall-backup-first.timer
sync`,
    );
  }
}
