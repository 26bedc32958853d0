// nginx calls the address that a name had when it last loaded its files. Each test gives the shop another one.
import { afterAll, beforeAll, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { ask } from "../compose/support/requests.ts";
import { DockerHost } from "./docker-host.ts";
import { PROXIES, shopProject } from "./projects.ts";

const { file, text, reload } = PROXIES.nginx;
const ADDRESS = "docker inspect -f '{{.NetworkSettings.Networks.web.IPAddress}}' shop-shop-1";
const WORKERS = "docker top edge-proxy-1 | awk '/worker process/ { print $2 }'";

/** Moves the shop above a free address, which its next container gets. */
const FREE_LOWER_ADDRESS = `docker stop shop-shop-1
for name in gone1 gone2; do docker run -d --name $name --network web ${REGISTRY}/app:1; done
docker start shop-shop-1; docker rm -f gone1 gone2; docker exec edge-proxy-1 nginx -s reload
until docker ps | grep -q '(healthy).*shop-shop-1'; do sleep 0.3; done`;

let host: DockerHost;
let releases = 1;

function release(stack: object = {}) {
  return { stack: { env: { VERSION: String(++releases), DB_PASSWORD: { secret_ref: "env:DB_PASSWORD" } }, ...stack } };
}

async function expectFollowed(act: () => Promise<unknown>): Promise<void> {
  await sh(host.node, FREE_LOWER_ADDRESS);
  await host.awaitSites();
  const old = await sh(host.node, ADDRESS);
  await act();
  expect(await sh(host.node, ADDRESS)).not.toBe(old);
  expect(await ask(host.origin)).toBe(`version=${releases} site=shop`);
}

beforeAll(async () => {
  host = await DockerHost.start("addresses", "nginx");
});
afterAll(() => host?.stop());

it("a takeover that keeps its containers reloads no proxy", async () => {
  const workers = await sh(host.node, WORKERS);
  const observed = { role: { mode: "observe" } };
  await host.takeOver({ shop: observed, edge: { ...observed, stack: { reload_with: { proxy: reload } } } });
  expect(await sh(host.node, "ls /var/lib/rollcall")).toContain("stack-wiki");
  expect(await sh(host.node, WORKERS)).toBe(workers);
});

it("a proxy that is not taken over yet follows a takeover that replaces a container", () =>
  expectFollowed(() => {
    host.commit({ shop: { files: shopProject({ labels: {} }), role: { mode: undefined } } });
    return host.run(0, "reconcile");
  }));

it("such a proxy loses no request in a switch", () =>
  expectFollowed(() => {
    host.commit({ shop: release({ start_first: ["shop"] }) });
    return host.losingNothing(() => host.run(0, "reconcile"));
  }));

it.each([
  ["before", { shop: ["edge"], edge: [] }],
  ["after", { shop: [], edge: ["shop"] }],
])("a proxy that gets new files %s a release of the same commit loses no request", async (order, requires) => {
  host.commit({
    shop: { role: { requires: requires.shop } },
    edge: { role: { mode: undefined, requires: requires.edge } },
  });
  await host.run(0, "reconcile");
  await expectFollowed(async () => {
    host.commit({ shop: release(), edge: { files: { [file]: text(order) } } });
    expect(await host.run(0, "plan", "--base", "HEAD~1")).toContain("shop recreated without interruption");
    await host.losingNothing(() => host.run(0, "reconcile"));
  });
  expect(await host.edition()).toBe(order);
});
