import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import { type Fleet, startFleet } from "../../fleet/fleet.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { CONTRACT_PACKAGES } from "../../fleet/resources/catalogue-contract.ts";
import { startComposeFleet } from "../compose/support/compose-fleet.ts";
import { sh } from "../compose/support/docker-node.ts";
import { logIn, REGISTRY } from "../compose/support/registry.ts";

export const SITE = "http://127.0.0.1:8000/";

/** One server, managed without a `health_timeout`, so that a crashing service does not get its whole time. */
export class FailingHost {
  readonly node: FleetNode;
  readonly repository: FleetRepository;
  readonly environment: Record<string, string>;
  /** The fleet's `rollout`. */
  rollout = "{ health_wait: 1s }";
  readonly #fleet: Fleet;
  readonly #scratch = mkdtempSync(join(tmpdir(), "rollcall-failures-"));
  readonly #roles: Record<string, string> = {};
  #generation = 0;

  private constructor(fleet: Fleet) {
    this.#fleet = fleet;
    [this.node] = fleet.nodes;
    this.environment = { ROLLCALL_AGE_KEY_FILE: join(this.#scratch, "key"), PASSWORD: "first-password" };
    this.repository = new FleetRepository(fleet, this.environment);
  }

  static async withServices(id: string): Promise<FailingHost> {
    const host = new FailingHost(await startFleet({ id, nodes: 1, extraPackages: CONTRACT_PACKAGES }));
    copyFileSync(new URL("shop.py", import.meta.url), `${host.node.root}/srv/shop.py`);
    return host;
  }

  static async withDocker(id: string): Promise<FailingHost> {
    const fleet = await startComposeFleet(id, 1);
    const { registry, nodes } = fleet;
    await Promise.all([registry.pushApp("1"), registry.pushApp("2"), logIn(nodes[0])]);
    return new FailingHost(fleet);
  }

  async stop(): Promise<void> {
    this.repository.remove();
    rmSync(this.#scratch, { recursive: true });
    await this.#fleet.stop();
  }

  /** Commits new versions of these roles, and any other files. */
  merge(roles: Readonly<Record<string, object>>, files: Readonly<Record<string, string>> = {}): void {
    const version = ++this.#generation;
    for (const [role, keys] of Object.entries(roles))
      this.#roles[role] = JSON.stringify({ role, version, description: "Test.", ...keys });
    this.repository.writeFleet(this.#roles);
    this.repository.write({
      "roster/fleet.yaml": `version: 3
counters: written
generation: ${version}
defaults: { user: ops }
rollout: ${this.rollout}
secrets: { env: [PASSWORD] }
`,
      ...files,
    });
    this.repository.commit();
  }

  async setSecret(name: string, value: string): Promise<void> {
    if (this.#generation === 0) this.merge({});
    await this.repository.rollcall("secret", "keygen", "--output", this.environment.ROLLCALL_AGE_KEY_FILE);
    this.repository.pipe(value, "secret", "set", name);
  }

  /** Runs rollcall, expects its exit code, and returns its output on one line. */
  async run(code: number, ...words: string[]): Promise<string> {
    const ran = await this.repository.rollcall(...words);
    const text = `${ran.stdout}${ran.stderr}`.replace(/\s+/g, " ");
    expect(ran.code, text).toBe(code);
    return text;
  }

  /** Runs the one command that a failed run has printed for its logs. */
  followLogs(result: string): Promise<string> {
    const [, command = ""] = /its logs: rollcall (logs \S+ \S+ --failed)/.exec(result) ?? [];
    expect(command, result).not.toBe("");
    return this.run(0, ...command.split(" "));
  }

  sh(script: string): Promise<string> {
    return sh(this.node, script);
  }

  async starts(mode: string): Promise<number> {
    return Number(await this.sh(`grep -cx ${mode} /run/shop-starts`));
  }
}

interface ShopOptions {
  readonly vars?: object;
  readonly unit?: string;
  readonly program?: string;
  readonly [key: string]: unknown;
}

/** A role that runs `shop.py` under systemd. */
export function shop(mode: string, options: ShopOptions = {}): object {
  const { vars, unit = "Restart=always\nRestartSec=1", program = "/usr/bin/python3 /srv/shop.py", ...keys } = options;
  const content = `[Unit]\nStartLimitIntervalSec=0\n[Service]\nEnvironmentFile=/etc/shop.env\nExecStart=${program}\n${unit}\n`;
  return {
    health: [{ http_ok: SITE }],
    resources: [
      { type: "env", id: "settings", path: "/etc/shop.env", vars: { MODE: mode, ...vars } },
      { type: "file", id: "unit", path: "/etc/systemd/system/shop.service", content },
      { type: "systemd_unit", name: "shop.service", state: "started", restart_on: ["settings", "unit"] },
    ],
    ...keys,
  };
}

/** Returns the role and the file of a stack with one service of the test image, and further ones. */
export function stack(name: string, app: object, { services = {}, role = {}, keys = {} } = {}) {
  const service = { image: `${REGISTRY}/app:1`, restart: "unless-stopped", ...app };
  const resources = [{ type: "compose", name, source: name, ...keys }];
  const file = {
    [`host-roles/${name}/files/${name}/compose.yaml`]: JSON.stringify({ services: { app: service, ...services } }),
  };
  return [{ [name]: { resources, ...role } }, file] as const;
}
