import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { isDeep, sampled } from "../../tiers.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { ask } from "../compose/support/requests.ts";
import { KILL_SCRIPT, TRAP } from "../compose/support/trap.ts";
import { DockerHost } from "./docker-host.ts";
import { PROXIES, shopProject } from "./projects.ts";

/** Lists the temporary containers, records, and rules in any container. */
const LEFTOVERS = `docker ps -a --filter label=com.docker.compose.oneoff=True --format '{{.Names}}'
find /var/lib/rollcall /etc/systemd/system -name '*switch-*' ! -name 'initrd*'
for namespace in /run/docker/netns/*; do nsenter --net=$namespace iptables -t nat -S | grep ROLLCALL || :; done`;

const STEPS = {
  "the temporary container has started": "+compose * run -d *",
  "the callers are redirected": "compose * up --no-start *",
  "the new container is created": "compose * up -d *",
  "the new container is starting": "+compose * up -d *",
  "the temporary container is drained": "stop shop-shop-temporary",
};

const TAKE_OVER = ["--take-over-lock", "--reason", "the test has killed its holder"];

describe.each(sampled(["nginx", "caddy", "traefik"] as const, (name) => name === "nginx"))("behind %s", (proxy) => {
  let host: DockerHost;
  let releases = 1;
  const version = async () => /^version=(\S+) site=shop/.exec(await ask(host.origin))?.[1];
  const addressOf = (name: string) =>
    sh(host.node, `docker inspect -f '{{.NetworkSettings.Networks.web.IPAddress}}' ${name}`);
  const eventually = (check: () => Promise<unknown>) => vi.waitFor(check, { timeout: 90_000, interval: 500 });

  function commitRelease(VERSION = String(++releases), role: object = { health: [] }, files = {}): string {
    const env = { VERSION, DB_PASSWORD: { secret_ref: "env:DB_PASSWORD" } };
    host.commit({ shop: { stack: { env }, role, files } });
    return VERSION;
  }

  async function expectClean(): Promise<void> {
    expect(await sh(host.node, LEFTOVERS)).toBe("");
    const before = await host.instances();
    await sh(host.node, "cd /srv/shop; docker compose up -d 2>&1");
    expect(await host.instances()).toBe(before);
  }

  /** Runs a command that must lose no request, also for a moment after its end. */
  async function unnoticed(code: number, ...words: string[]): Promise<string> {
    return host.losingNothing(async () => {
      const result = await host.run(code, ...words);
      await expectClean();
      return result;
    });
  }

  /** Starts a release, and returns once the node has stopped at a step. */
  async function releaseUntil(step: keyof typeof STEPS) {
    await sh(host.node, `rm -f /run/go /run/trapped; echo '${STEPS[step]}' >/run/trap`);
    const wanted = commitRelease();
    const pidFile = `${host.repository.directory}/.git/pid`;
    const running = host.repository.start(pidFile, "reconcile", ...TAKE_OVER);
    await Promise.race([
      sh(host.node, "until [ -s /run/trapped ]; do sleep 0.1; done"),
      running.ended.then((ran) => Promise.reject(new Error(`the run ended early: ${ran.stdout}${ran.stderr}`))),
    ]);
    return { wanted, running, kill: () => process.kill(Number(readFileSync(pidFile, "utf8")), "SIGKILL") };
  }

  beforeAll(async () => {
    host = await DockerHost.start("releases", proxy);
    await host.takeOver({
      shop: { stack: { start_first: ["shop"] } },
      edge: proxy === "traefik" ? {} : { stack: { reload_with: { proxy: PROXIES[proxy].reload } } },
    });
    await sh(host.node, TRAP);
  });
  afterAll(() => host?.stop());

  it("a good release loses no request, although its address changes", async () => {
    const old = await addressOf("shop-shop-1");
    const wanted = commitRelease();
    const plan = await host.run(0, "plan", "--base", "HEAD~1");
    expect(plan).toContain("shop recreated without interruption");
    if (proxy !== "traefik") expect(plan).toContain("the container edge/proxy");
    await unnoticed(0, "reconcile");
    expect(await version()).toBe(wanted);
    expect(await addressOf("shop-shop-1")).not.toBe(old);
  });

  it("a release that never becomes healthy gets no request, and touches no container", async () => {
    const before = await host.instances();
    commitRelease("bad");
    expect(await unnoticed(1, "reconcile")).toContain("shop is unhealthy");
    expect(await host.instances()).toBe(before);
  });

  if (!isDeep) return;

  it("a failed health check, rollback and restart lose no request", async () => {
    const before = await version();
    commitRelease(undefined, { health: [`curl -s 127.0.0.1/cgi-bin/ | grep -q 'version=${before} '`] });
    expect(await unnoticed(1, "reconcile")).toContain("[rolled-back]");
    commitRelease();
    await host.run(0, "reconcile");
    await unnoticed(0, "rollback", "role:shop", "--reason", "wrong prices");
    expect(await version()).toBe(before);
    commitRelease();
    await host.run(0, "reconcile");
    await unnoticed(0, "restart", "role:shop", "--reason", "a leak");
  });

  it("a container that takes the old address gets its own requests, and the site keeps serving", async () => {
    const old = await addressOf("shop-shop-1");
    const { wanted, running } = await releaseUntil("the new container is created");
    const run = `docker run -d --network web -e VERSION=1 -e SITE=other -l other ${REGISTRY}/site:1`;
    const inProxy = "nsenter --net=$(docker inspect -f '{{.NetworkSettings.SandboxKey}}' edge-proxy-1)";
    // Each round adds a container, and prints those pauses of the switch's guard after which the proxy still did not reach it.
    const findPause = "pgrep -xf 'sleep 0.5'";
    const round = `enter="${inProxy}"; id=$(${run})
while pause=$(${findPause}); $enter curl -s -m 1 ${old}:8000 | grep -q site=shop; do echo $pause; sleep 0.05; done &
[ "$(docker inspect -f '{{.NetworkSettings.Networks.web.IPAddress}}' $id)" = ${old} ] || { kill $!; exit 1; }
wait; until ${findPause} >/dev/null; do sleep 0.05; done`;
    const pauses = await vi.waitFor(() => sh(host.node, round), { timeout: 60_000 });
    expect(new Set(pauses.match(/\d+/g)).size, "the guard's next check corrects the rules").toBeLessThanOrEqual(1);

    const fetched = () => sh(host.node, `docker exec edge-proxy-1 wget -qO- ${old}:8000`);
    await eventually(async () => expect(await fetched()).toContain("site=other"));
    await eventually(async () => {
      for (let count = 0; count < 6; count++) expect(await version()).toBe(wanted);
    });
    await host.losingNothing(async () => {
      await sh(host.node, "touch /run/go");
      expect((await running.ended).code).toBe(0);
      await expectClean();
    });
    await sh(host.node, "docker rm -f $(docker ps -q --filter label=other)");
  });

  it.each(Object.keys(STEPS) as (keyof typeof STEPS)[])(
    "if the node's script is killed when %s, no request is lost, and the next run finishes",
    async (step) => {
      await host.losingNothing(async () => {
        const { wanted, running, kill } = await releaseUntil(step);
        kill();
        await running.ended;
        await sh(host.node, `${KILL_SCRIPT}; touch /run/go`);
        await eventually(async () => expect(await sh(host.node, LEFTOVERS)).toBe(""));
        await host.run(0, "reconcile", ...TAKE_OVER);
        expect(await version()).toBe(wanted);
        await expectClean();
      });
    },
  );

  if (proxy === "caddy") {
    it("a proxy that calls the container by its name loses no request", async () => {
      const Caddyfile = PROXIES.caddy.text("named").replace("shop:8000", "shop-shop-1:8000");
      host.commit({ edge: { files: { Caddyfile } } });
      commitRelease();
      await host.run(0, "reconcile");
      commitRelease();
      await unnoticed(0, "reconcile");
    });

    it("a release does not load a file of the proxy that was edited on the node", async () => {
      await sh(host.node, 'text=$(sed s/named/manual/ /srv/edge/Caddyfile); echo "$text" >/srv/edge/Caddyfile');
      commitRelease();
      await host.run(0, "reconcile");
      expect(await host.edition()).toBe("named");
    });

    it("a release that listens only on its container's loopback address gets no request", async () => {
      commitRelease(undefined, undefined, shopProject({ command: "httpd -f -p 127.0.0.1:8000 -h /www", init: true }));
      expect(await unnoticed(1, "reconcile")).toContain("its port 8000 cannot be reached");
    });
  }
});
