// Compares a release behind each proxy container with one behind the host's nginx. The cases take turns, so that a busy
// machine slows them alike.
import { loadavg } from "node:os";
import { test } from "vitest";
import { sh } from "../slow/compose/support/docker-node.ts";
import { underLoad } from "../slow/compose/support/requests.ts";
import { DockerHost } from "../slow/docker-host/docker-host.ts";
import { PROXIES, type ProxyName, shopProject, wikiProject } from "../slow/docker-host/projects.ts";
import { BENCH_TIMEOUT_MS, median } from "./measured-fleet.ts";

const RELEASES = Number(process.env.BENCH_RELEASES ?? 5);

const HOST_NGINX = `rm -f /etc/nginx/sites-enabled/*
echo 'server { listen 81; location / { proxy_pass http://127.0.0.1:3001; } }' >/etc/nginx/conf.d/wiki.conf
systemctl start nginx`;

const CASES = [
  { name: "nginx", proxy: "nginx" },
  {
    name: "Caddy with transport http",
    proxy: "caddy",
    upstream: "shop:8000 {\n\t\ttransport http {\n\t\t\tdial_timeout 3s\n\t\t}\n\t}",
  },
  { name: "plain Caddy", proxy: "caddy" },
  { name: "Traefik", proxy: "traefik" },
] as const;

/** The wiki moves behind the host's nginx, and the shop stays behind the container. Both run the same application. */
async function prepare(host: DockerHost, proxy: ProxyName, upstream = "shop:8000"): Promise<void> {
  const { wiki } = JSON.parse(wikiProject()["compose.yaml"]).services;
  const files = wikiProject({ wiki: { ...wiki, labels: {}, networks: ["default"], ports: ["127.0.0.1:3001:8000"] } });
  const withoutWiki = (text: string): string => text.replace(/^.*wiki:8000.*\n/m, "");
  const settings = proxy === "traefik" ? undefined : PROXIES[proxy];
  await host.takeOver({
    // A switch gives Traefik extra time wherever it finds its labels.
    shop: { files: shopProject(settings && { labels: {} }), stack: { start_first: ["shop"] } },
    wiki: { files, stack: { start_first: ["wiki"] } },
    edge: settings
      ? {
          files: { [settings.file]: withoutWiki(settings.text("first")).replace("shop:8000", upstream) },
          stack: { reload_with: { proxy: settings.reload } },
        }
      : {},
  });
  await sh(host.node, HOST_NGINX);
}

test.each(CASES)("releases behind $name", { timeout: BENCH_TIMEOUT_MS }, async ({ name, proxy, upstream }) => {
  const host = await DockerHost.start("bench-proxy", proxy);
  try {
    await prepare(host, proxy, upstream);
    const cases = [
      { stack: "wiki", origin: `${host.origin}:81`, seconds: [], failed: 0, count: 0 },
      { stack: "shop", origin: host.origin, seconds: [], failed: 0, count: 0 },
    ];
    const loads = [];
    for (let release = 0; release < RELEASES; release++)
      for (const one of cases) {
        const env = { VERSION: String(release + 2), DB_PASSWORD: { secret_ref: "env:DB_PASSWORD" } };
        host.commit({ [one.stack]: { stack: { env } } });
        const { failures, count } = await underLoad(one.origin, async () => {
          const start = performance.now();
          await host.run(0, "reconcile");
          one.seconds.push((performance.now() - start) / 1000);
        });
        for (const failure of failures) console.log(`${one.stack}, release ${release + 1}: ${failure}`);
        one.failed += failures.length;
        one.count += count;
        loads.push(loadavg()[0]);
      }
    const [onHost, inContainer] = cases.map(({ seconds }) => median(seconds));
    const cells = cases.map(({ failed, count, seconds }) => `${failed} of ${count} | ${median(seconds).toFixed(1)} s`);
    console.log(
      `| ${name} | ${cells.join(" | ")} | ${(inContainer / onHost).toFixed(2)} | ${median(loads).toFixed(1)} |`,
    );
  } finally {
    await host.stop();
  }
});
