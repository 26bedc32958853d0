// Follows the guide "Run a Docker host" with its own files. Only the images differ, and no authority is asked for a certificate.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { codeBlocks } from "../../support/docs/code-blocks.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DockerHost } from "./docker-host.ts";

const GUIDE = "docs/guides/docker-host.md";
const CADDYFILE = "host-roles/edge/files/edge/conf/Caddyfile";
const TRAEFIK = `${REGISTRY}/traefik:1
    entrypoint: [traefik, --global.checknewversion=false]`;

/** Returns the files that these sections show, by their paths. */
function filesOf(...titles: string[]): Record<string, string> {
  const sections = readFileSync(GUIDE, "utf8")
    .split(/^## /m)
    .filter((section) => titles.includes(section.split("\n")[0]));
  const shown = codeBlocks(GUIDE).filter(({ text }) => sections.some((section) => section.includes(text)));
  return Object.fromEntries(shown.map(({ text }) => [/^# (\S+)/.exec(text)[1], adapted(text)]));
}

function adapted(text: string): string {
  return text
    .replace("caddy:2.10", `${REGISTRY}/caddy:1`)
    .replace("traefik:v3.7", TRAEFIK)
    .replace("ghcr.io/acme/wiki", `${REGISTRY}/app`)
    .replace(/^wiki\.example\.org/m, "http://$&")
    .replace(/^.*acme.*\n/gm, "");
}

describe.each(["caddy", "traefik"] as const)("with %s", (proxy) => {
  const keys = mkdtempSync(join(tmpdir(), "rollcall-keys-"));
  const files = filesOf("Caddy", "An application", ...(proxy === "traefik" ? ["Traefik"] : []));
  const [scheme, port] = proxy === "caddy" ? ["http", 80] : ["https", 443];
  let host: DockerHost;

  async function merge(changed: Record<string, string>): Promise<void> {
    host.repository.write(changed);
    host.repository.commit();
    await host.run(0, "reconcile");
  }

  async function expectServed(site: string, version: string): Promise<void> {
    const name = `${site}.example.org`;
    const command = `curl -fsk --resolve ${name}:${port}:127.0.0.1 ${scheme}://${name}/cgi-bin/index.cgi`;
    const check = async () => expect(await sh(host.node, command)).toContain(`version=${version} `);
    await vi.waitFor(check, { timeout: 60_000, interval: 500 });
  }

  beforeAll(async () => {
    host = await DockerHost.start("guide", proxy);
    await Promise.all(["1.4", "1.5"].map((tag) => host.fleet.registry.pushApp(tag)));
    Object.assign(host.secrets, { ROLLCALL_AGE_KEY_FILE: `${keys}/key` });
    const defaults = "{ user: ops, connect_timeout: 60s, step_timeout: 120s }";
    host.repository.write({
      "roster/fleet.yaml": `version: 3\ngeneration: 1\ncounters: derived\ndefaults: ${defaults}\nrollout: { health_wait: 300ms }\n`,
    });
    await host.run(0, "secret", "keygen", "--output", `${keys}/key`);
    await host.run(0, "node", "import", host.node.address, "--port", `${host.node.port}`, "--scan", "--stacks");
    await merge({});
  });
  afterAll(async () => {
    rmSync(keys, { recursive: true });
    await host?.stop();
  });

  it("the example files serve the site", async () => {
    if (proxy === "traefik")
      files["host-roles/edge.yaml"] = files["host-roles/edge.yaml"].replace(/^ +(build:.*|reload_with:[^$]*)/gm, "");
    await merge(files);
    await expectServed("wiki", "1.4");
  });

  it("a release has the plan that the guide quotes", async () => {
    host.repository.write({ "host-roles/wiki.yaml": files["host-roles/wiki.yaml"].replace("1.4", "1.5") });
    expect(await host.run(0, "plan")).toContain("wiki 1.4 → 1.5 without interruption");
    await merge({});
    await expectServed("wiki", "1.5");
  });

  it("a new site is served, and touches no other container", async () => {
    const before = (await host.instances()).split("\n");
    const own = Object.entries(files).filter(([path]) => path.includes("wiki"));
    host.repository.write(Object.fromEntries(own.map((pair) => pair.map((one) => one.replaceAll("wiki", "blog")))));
    await host.run(0, "node", "set", "n1", "roles+=blog");
    const Caddyfile = files[CADDYFILE];
    await merge(proxy === "caddy" ? { [CADDYFILE]: Caddyfile + Caddyfile.replaceAll("wiki", "blog") } : {});
    await expectServed("blog", "1.4");
    expect((await host.instances()).split("\n")).toEqual(expect.arrayContaining(before));
  });
});
