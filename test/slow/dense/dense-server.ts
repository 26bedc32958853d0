import { readFileSync, writeFileSync } from "node:fs";
import { expect } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { beginListingProcesses, endListingProcesses } from "../../fleet/started-processes.ts";
import { manyStacks, stackFile } from "../../support/desired/many-stacks.ts";
import { sh } from "../compose/support/docker-node.ts";
import { DataFleet, FLEET_FILE } from "../data/support/data-fleet.ts";

const CALLS = "/var/log/docker-calls";
const VERSION_CALLS = "/var/log/restic-versions";
const HOUR_MS = 3_600_000;

/** Templates have several lines, so each call ends with a zero byte. */
const LOG_CALL = `#!/bin/sh\nprintf '%s\\0' "$*" >>${CALLS}\nexec /usr/bin/docker "$@"\n`;

/** A restore runs restic where it cannot write, so only the calls that need no key are logged. */
const LOG_VERSION_CALL = `#!/bin/sh\n[ "$1" != version ] || echo >>${VERSION_CALLS}\nexec /usr/bin/restic "$@"\n`;

/** A rule without a target only counts. */
const SSH_RULE = "INPUT -p tcp --dport 22";

export function volumeOf(stack: string): string {
  return `/var/lib/docker/volumes/${stack}_data/_data`;
}

export interface Cost {
  readonly seconds: number;
  /** The CPU seconds of the whole node, including the engine and the containers. */
  readonly cpu: number;
  /** The arguments of each call of `docker`, except those of Compose. */
  readonly docker: readonly string[];
  readonly compose: readonly string[];
  /** The calls of restic that open the repository. */
  readonly restic: number;
  readonly processes: number;
  /** What the node's SSH port has received. */
  readonly bytes: number;
}

/** One Docker host with a `backup` and any number of small stacks, on which every call of `docker` is logged. */
export class DenseServer {
  readonly data: DataFleet;
  readonly node: FleetNode;
  readonly #fleetFile: string;

  private constructor(data: DataFleet, filesVersion: number) {
    this.#fleetFile = FLEET_FILE.replace("version: 3", `version: ${filesVersion}`);
    this.data = data;
    [this.node] = data.nodes;
  }

  static async start(id: string, filesVersion = 3): Promise<DenseServer> {
    const server = new DenseServer(await DataFleet.start(id, 1), filesVersion);
    for (const tag of ["1", "2", "3"]) await server.data.registry.pushApp(tag);
    await server.#provide();
    server.setRollout("");
    return server;
  }

  /** Commits the keys of the fleet's `rollout`. */
  setRollout(keys: string): void {
    this.data.commit({ "roster/fleet.yaml": this.#fleetFile.replace(/^rollout: .*/m, `rollout: { ${keys} }`) });
  }

  /** Gives the node a role for each of these stacks. `files` replace the usual ones. */
  declare(names: readonly string[], files: Readonly<Record<string, string>> = {}): void {
    this.data.commit({ ...manyStacks(names), ...files }, { n1: ["backup", ...names] });
  }

  /** Runs a command in a new process, expects its exit code, and returns its output. */
  async run(expectedCode: number, ...words: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.data.repository.start("/dev/null", ...words).ended;
    expect(code, stdout + stderr).toBe(expectedCode);
    return stdout + stderr;
  }

  sh(script: string): Promise<string> {
    return sh(this.node, script, HOUR_MS);
  }

  /** Runs a script as root over SSH, so that it counts for the node's CPU time. */
  async byHand(script: string): Promise<void> {
    const stdin = `{ ${script}\n} </dev/null`;
    const { code, stdout, stderr } = await this.node.ssh("sudo -H sh -e", { stdin, timeoutMs: HOUR_MS });
    expect(code, stdout + stderr).toBe(0);
  }

  /** Writes the file of each stack, and runs Compose there. */
  async composeByHand(names: readonly string[], tag: number, command = "up -d --wait"): Promise<void> {
    const [text] = Object.values(stackFile("any", tag));
    await this.byHand(`for name in ${names.join(" ")}; do
mkdir -p /srv/$name; cd /srv/$name; printf %s '${text}' >compose.yaml; docker compose ${command}
done`);
  }

  /** Asks the engine for the tag of each stack whose container runs and is healthy. */
  async healthyTags(): Promise<Record<string, string>> {
    const format = '{{.Label "com.docker.compose.project"}} {{.Image}}';
    const listed = await this.sh(`docker ps --filter status=running --filter health=healthy --format '${format}'`);
    return Object.fromEntries([...listed.matchAll(/^(\S+) .*:(\S+)$/gm)].map(([, name, tag]) => [name, tag]));
  }

  /** Writes each stack's name into its volume. */
  async writeData(names: readonly string[]): Promise<void> {
    await this.sh(names.map((name) => `echo ${name} >${volumeOf(name)}/name`).join("\n"));
  }

  async readData(names: readonly string[]): Promise<string[]> {
    return (await this.sh(names.map((name) => `docker exec ${name}-app-1 cat /data/name`).join("\n"))).split("\n");
  }

  async replaceMachine(): Promise<void> {
    await this.data.rebuild(this.node);
    await this.#provide();
  }

  async measure(act: () => Promise<unknown>): Promise<Cost> {
    await this.sh(
      `: >${CALLS}; : >${VERSION_CALLS}; iptables -D ${SSH_RULE} 2>/dev/null || :; iptables -I ${SSH_RULE}`,
    );
    await beginListingProcesses(this.node);
    const cpuBefore = await this.#cpuSeconds();
    const start = performance.now();
    await act();
    const seconds = (performance.now() - start) / 1000;
    const cpu = (await this.#cpuSeconds()) - cpuBefore;

    const processes = await endListingProcesses(this.node);
    const versionCalls = readFileSync(this.node.root + VERSION_CALLS, "utf8").length;
    const restic = processes.filter((name) => name === "restic").length - versionCalls;
    const bytes = Number(await this.sh("iptables -nvxL INPUT 1 | awk '{ print $2 }'"));

    const calls = readFileSync(this.node.root + CALLS, "utf8")
      .split("\0")
      .slice(0, -1);
    const compose = calls.filter((call) => call.startsWith("compose "));
    const docker = calls.filter((call) => !compose.includes(call));
    return { seconds, cpu, compose, docker, restic, processes: processes.length, bytes };
  }

  /** Asks the engine when the last of its containers first passed its health check. */
  async servesSinceMs(): Promise<number> {
    const passed = "{{range .State.Health.Log}}{{if eq .ExitCode 0}}{{json .End}} {{end}}{{end}}";
    const lines = await this.sh(`docker ps -q | xargs docker inspect -f '${passed}'`);
    return Math.max(...lines.split("\n").map((line) => Date.parse(line.split('"')[1])));
  }

  async #cpuSeconds(): Promise<number> {
    return Number(await this.sh("sed -n 's/^usage_usec //p' /sys/fs/cgroup/cpu.stat")) / 1e6;
  }

  /** Docker's default pools have addresses for about 30 networks. */
  async #provide(): Promise<void> {
    const settings = JSON.parse(await this.sh("cat /etc/docker/daemon.json"));
    settings["default-address-pools"] = [{ base: "172.20.0.0/16", size: 24 }];
    await this.sh(
      `echo '${JSON.stringify(settings)}' >/etc/docker/daemon.json; systemctl reset-failed; systemctl restart docker`,
    );
    writeFileSync(`${this.node.root}/usr/local/bin/docker`, LOG_CALL, { mode: 0o755 });
    writeFileSync(`${this.node.root}/usr/local/bin/restic`, LOG_VERSION_CALL, { mode: 0o755 });
  }
}
