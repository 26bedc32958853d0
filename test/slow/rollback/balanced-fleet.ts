import { readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { expect } from "vitest";
import { parse } from "yaml";
import { buildRelease } from "../../compatibility/releases/build-release.ts";
import type { ReleaseVersion } from "../../compatibility/releases/fixture.ts";
import { FleetRepository } from "../../fleet/command-line.ts";
import type { Fleet } from "../../fleet/fleet.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { runScript } from "../../fleet/sessions/shell-script.ts";
import { findExample } from "../../support/docs/code-blocks.ts";
import { sh } from "../compose/support/docker-node.ts";
import { pageOf } from "../compose/support/shop.ts";
import { offerDebianPackages } from "../debian-packages.ts";

export const ROLLBACK = ["rollback", "role:web", "--reason", "checkout is broken"];

/** Version 2, because release 0.4.0 runs on this fleet too. */
const FLEET_FILE = `version: 2
counters: derived
generation: 1
defaults: { user: ops, connect_timeout: 10s, step_timeout: 120s }
rollout: { health_wait: 100ms, health_timeout: 20s }
`;

/** Without checks and retries, every request that reaches a stopped server fails. */
const HAPROXY = `global
  stats socket /run/haproxy/admin.sock level admin
listen web
  bind :80
  mode http
  retries 0
  timeout connect 2s
  timeout client 30s
  timeout server 30s
`;

export async function installPackages(nodes: readonly FleetNode[], packages: readonly string[]): Promise<void> {
  await offerDebianPackages(nodes, packages);
  await Promise.all(nodes.map((node) => sh(node, "DEBIAN_FRONTEND=noninteractive dpkg -i -E -G /srv/debian/*.deb")));
}

/** Nodes with the role `web`, which serves port 80 and is drained on a real haproxy. */
export class BalancedFleet {
  readonly repository: FleetRepository;
  readonly servers: readonly FleetNode[];
  readonly balancer: FleetNode;

  constructor(fleet: Fleet, balancer: FleetNode) {
    this.balancer = balancer;
    this.servers = fleet.nodes.filter((node) => node !== balancer);
    const nodes = [...this.servers, balancer];
    this.repository = new FleetRepository({ ...fleet, nodes }, { ROLLCALL_AGE_KEY_FILE: `${fleet.keyFile}.age` });
    this.repository.writeFleet({ lb: "role: lb\ndescription: Balancer.\nresources: []\n" }, (node) => ({
      roles: [node === balancer ? "lb" : "web"],
    }));
    this.repository.write({ "roster/fleet.yaml": FLEET_FILE });
  }

  async startBalancer(): Promise<void> {
    await installPackages([this.balancer], ["haproxy", "socat"]);
    const addresses = await this.onServers("hostname -I | cut -d' ' -f1");
    const lines = this.servers.map(({ name }, index) => `  server ${name} ${addresses[index]}:80\n`);
    const stdin = readFileSync(new URL("../../../host-roles/lb/files/lbctl", import.meta.url));
    await this.balancer.exec("cat >/usr/local/sbin/lbctl && chmod +x /usr/local/sbin/lbctl", { stdin });
    await sh(this.balancer, `echo '${HAPROXY}${lines.join("")}' >/etc/haproxy/haproxy.cfg; systemctl restart haproxy`);
  }

  merge(resources: readonly object[], files: Readonly<Record<string, string>> = {}): void {
    const role = {
      role: "web",
      description: "Web.",
      ...parse(findExample("docs/guides/releases.md", "drain:")),
      health: [{ http_ok: "http://127.0.0.1/" }],
      resources,
    };
    this.repository.write({ "host-roles/web.yaml": JSON.stringify(role), ...files });
    this.repository.commit();
  }

  /** Runs a command, expects its exit code, and returns its standard output. */
  async run(code: number, ...words: string[]): Promise<string> {
    const ran = await this.repository.rollcall(...words);
    expect(ran.code, ran.stdout + ran.stderr).toBe(code);
    return ran.stdout;
  }

  /** Reconciles with the build of an earlier release, and returns all that it printed. */
  async reconcileWithRelease(version: ReleaseVersion, code: number): Promise<string> {
    const main = buildRelease(version, `${this.repository.directory}/.git/${version}`);
    const ran = await runScript(this.repository, `'${process.execPath}' '${main}' -C .. reconcile`);
    expect(ran.code, ran.stdout + ran.stderr).toBe(code);
    return ran.stdout + ran.stderr;
  }

  onServers(script: string): Promise<string[]> {
    return Promise.all(this.servers.map((node) => sh(node, script)));
  }

  pages(): Promise<string[]> {
    return Promise.all(this.servers.map(pageOf));
  }

  /** Returns the different answers of the balancer while `act` ran, errors included, in the order of their first time. */
  async answersDuring(act: () => Promise<unknown>): Promise<string[]> {
    const answers = new Set<string>();
    let isRunning = true;
    const request = async (): Promise<void> => {
      while (isRunning) {
        answers.add(await pageOf(this.balancer).catch(String));
        await pause(50);
      }
    };
    const requests = request();
    try {
      await act();
    } finally {
      isRunning = false;
      await requests;
    }
    return [...answers];
  }
}
