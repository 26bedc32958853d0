import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect } from "vitest";
import { MAIN } from "../../fleet/command-line.ts";
import { type Fleet, startFleet } from "../../fleet/fleet.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { Probe, requestPage } from "./probe.ts";
import { git, ProcessGitHub } from "./process-github.ts";
import { MACHINES, type Machine, type Site, type WorkingTree } from "./site.ts";

const PACKAGES = ["haproxy", "socat", "redis-server", "python3-psycopg2", "postgresql-client"];

/** The reference team on real nodes, with the built program and a probe through its load balancer. */
export class RealSite implements Site {
  readonly network = "samenet";
  readonly #directory = mkdtempSync(join(tmpdir(), "rollcall-team-"));
  readonly #clone = join(this.#directory, "clone");
  readonly #ageKey = join(this.#directory, "age-key");
  readonly #addresses = new Map<string, string>();
  #fleet: Fleet;
  #github: ProcessGitHub;
  #probe: Probe;

  async start(): Promise<void> {
    const sharedLayers = [["postgresql"]];
    this.#fleet = await startFleet({ id: "team", nodes: MACHINES.length, sharedLayers, extraPackages: PACKAGES });
    for (const name of MACHINES) {
      // The image has every package, but only a role may start a service.
      const { stdout } = await this.#node(name).exec(
        "systemctl -q disable --now haproxy redis-server postgresql; systemctl stop postgresql@15-main; hostname -I",
      );
      this.#addresses.set(name, stdout.trim().split(" ")[0]);
    }

    const keyFiles = { ROLLCALL_SSH_KEY: this.#fleet.keyFile, ROLLCALL_AGE_KEY: this.#ageKey };
    this.#github = new ProcessGitHub(this.#directory, keyFiles);
    await this.#github.start();
    await this.#pushFirstCommit();
    this.#probe = new Probe(`http://${this.#node("lb-01").address}/`);
    this.#probe.start();
  }

  async stop(): Promise<void> {
    await this.#probe?.stop();
    await this.#github?.stop();
    await this.#fleet?.stop();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  machine(name: string): Machine {
    const node = this.#node(name);
    return {
      address: node.address,
      ipv4: this.#addresses.get(name),
      read: async (path) => (await node.exec(`cat ${path}`)).stdout,
      request: async () => (await requestPage(`http://${node.address}:8000/`)).page ?? null,
      starts: async (services) => ({ boot: node.bootId, services: await startsOf(node, services) }),
      hasAccount: async (account) => (await node.exec(`id ${account}`)).code === 0,
      // The request that a machine is answering is lost with it, whatever rollcall does.
      cut: async () => {
        await this.#probe.stop();
        await node.cut();
        this.#probe.start();
      },
      heal: () => node.heal(),
      requireReboot: async () => void (await node.exec("touch /run/reboot-required")),
    };
  }

  async balancedServers() {
    const { stdout } = await this.#node("lb-01").exec("echo 'show stat' | socat stdio /run/haproxy/admin.sock");
    const rows = stdout.split("\n").filter((row) => /^web,web-/.test(row) && !row.includes(",MAINT,"));
    return rows.map((row) => row.split(",")[1]);
  }

  takeLostRequests() {
    return this.#probe.takeFailures();
  }

  async pushBranch(branch: string, title: string, edit: (tree: WorkingTree) => Promise<void>) {
    git(this.#clone, "fetch", "--quiet");
    git(this.#clone, "checkout", "--quiet", "-b", branch, "origin/main");
    await edit({
      read: (path) => readFileSync(join(this.#clone, path), "utf8"),
      write: (path, text) => {
        mkdirSync(dirname(join(this.#clone, path)), { recursive: true });
        writeFileSync(join(this.#clone, path), text);
      },
      rollcall: (words) => this.#rollcall(words),
    });
    this.#push(branch, title);
  }

  async open(branch: string, title: string) {
    const { number, code, log } = await this.#github.open(branch, title);
    expect(code, log).toBe(0);
    return number;
  }

  merge(pull: number) {
    return this.#github.merge(pull);
  }

  close(pull: number) {
    Object.assign(this.#github.world.issues.get(pull), { state: "closed" });
  }

  async comment(pull: number, body: string) {
    const { id, code, log } = await this.#github.comment(pull, body);
    const reply = this.comments(pull).find((text) => text.startsWith(`<!-- rollcall:answer to=${id} `));
    return { isAccepted: code === 0, reply: reply ?? log };
  }

  comments(pull: number) {
    return [...this.#github.world.comments.values()].filter(({ issue }) => issue === pull).map(({ body }) => body);
  }

  async #pushFirstCommit(): Promise<void> {
    git(this.#directory, "init", "--quiet", "-b", "main", this.#clone);
    git(this.#clone, "remote", "add", "origin", this.#github.remote);
    git(this.#clone, "config", "user.name", "ana");
    cpSync(
      join(import.meta.dirname, "../../fixtures/team/fleet/roster/fleet.yaml"),
      `${this.#clone}/roster/fleet.yaml`,
    );
    cpSync(this.#fleet.knownHostsFile, `${this.#clone}/roster/known_hosts`);
    await this.#rollcall(["secret", "keygen", "--output", this.#ageKey]);
    this.#push("main", "Create the fleet");
  }

  #push(branch: string, title: string): void {
    git(this.#clone, "add", "--all");
    git(this.#clone, "commit", "--quiet", "-m", title);
    git(this.#clone, "push", "--quiet", "origin", branch);
  }

  async #rollcall(words: readonly string[]): Promise<void> {
    const env = { PATH: process.env.PATH, HOME: this.#directory };
    const args = [MAIN, "-C", this.#clone, ...words];
    const { code, stdout, stderr } = await runProcess(process.execPath, args, { env, timeoutMs: 120_000 });
    expect(code, `rollcall ${words.join(" ")}\n${stdout}${stderr}`).toBe(0);
  }

  #node(name: string): FleetNode {
    return this.#fleet.nodes[MACHINES.indexOf(name)];
  }
}

async function startsOf(node: FleetNode, services: readonly string[]): Promise<Record<string, string>> {
  const { stdout } = await node.exec(`for service in ${services.join(" ")}; do
  ! systemctl -q is-active "$service" || echo "$service $(systemctl show -P InvocationID "$service")"
done`);
  return Object.fromEntries(Array.from(stdout.matchAll(/^(\S+) (\S+)$/gm), ([, service, start]) => [service, start]));
}
