// Closed releases of an application that writes while it stops, and whose role edits a file in its data.
import { afterAll, beforeAll, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DataFleet } from "./support/data-fleet.ts";

const DATABASE = "touch /data/orders; exec nc -ll -p 9000 -e sh -c 'head -n 1 >>/data/orders'";
/** It migrates at its start. Version 3 fails the role's check, and 9 its own. */
const APPLICATION = `[ "$(cat /data/schema)" -gt $VERSION ] || echo $VERSION >/data/schema
trap '[ ! -e /buffer ] || { sleep 3; nc -w 2 db 9000 </buffer; }; exit' TERM
[ $VERSION = 9 ] || touch /ready
sleep 9999 & wait`;

let data: DataFleet;

const service = (tag: string, script: string, test: string, more: object) => ({
  image: `${REGISTRY}/stores:${tag}`,
  init: true,
  restart: "always",
  entrypoint: ["sh", "-c", script.replaceAll("$", "$$$$")],
  healthcheck: { test, interval: "2s", retries: 3 },
  ...more,
});

async function release(
  code: number,
  tag: string,
  { rollout = {}, mode = "fast", name = "app", ports = [] } = {},
): Promise<string> {
  await data.registry.pushStores(tag);
  const role = {
    role: "shop",
    description: "A shop.",
    health: ["! grep -x 3 /srv/shop/data/schema"],
    rollout: { health_timeout: "5s", ...rollout },
    resources: [
      { type: "line", path: "/srv/shop/data/settings", line: `mode=${mode}`, match: "^mode=" },
      { type: "compose", name: "shop", source: "shop", rollback_data: true },
    ],
  };
  const services = {
    db: service("1", DATABASE, "true", { volumes: ["./db:/data"] }),
    [name]: service(tag, APPLICATION, "[ -e /ready ]", { volumes: ["./data:/data"], depends_on: ["db"], ports }),
  };
  const files = {
    "host-roles/shop.yaml": JSON.stringify(role),
    "host-roles/shop/files/shop/compose.yaml": JSON.stringify({ services }),
  };
  data.commit(files, { n1: ["backup", "shop"] });
  return data.run(code, "reconcile");
}

const inApplication = (script: string): Promise<string> =>
  sh(data.nodes[0], `docker exec shop-app-1 sh -c '${script}'`);
const running = (): Promise<string> => inApplication("echo $VERSION on $(cat /data/schema)");

beforeAll(async () => {
  data = await DataFleet.start("data-release-edges", 1);
  await sh(data.nodes[0], "mkdir -p /srv/shop/data; echo mode=fast >/srv/shop/data/settings");
  await release(0, "1");
});
afterAll(() => data?.stop());

it.each(["app", "renamed"])("a failed release of the service %s keeps what was written at the stop", async (name) => {
  await inApplication(`echo ${name} >/buffer`);
  expect(await release(1, "9", { name })).toContain("and was rolled back");
  expect([await running(), await sh(data.nodes[0], "tail -n 1 /srv/shop/db/orders")]).toEqual(["1 on 1", name]);
});

it("a release that also edits a file in the data is refused, and changes nothing", async () => {
  expect(await release(1, "2", { mode: "slow" })).toContain("merge that on its own");
  expect([await running(), await inApplication("cat /data/settings")]).toEqual(["1 on 1", "mode=fast"]);
});

it.each(["22:80", "127.0.0.1:22:80"])("a release that publishes the taken port %s does not begin", async (port) => {
  const started = (): Promise<string> => sh(data.nodes[0], "docker inspect -f '{{.State.StartedAt}}' shop-app-1");
  const before = await started();
  expect(await release(1, "2", { ports: [port] })).toMatch(/port 22 is in use.*stop (sshd|systemd)/);
  expect([await running(), await started()]).toEqual(["1 on 1", before]);
});

it("a release may publish a port that is taken only for another protocol", async () => {
  await release(0, "2", { ports: ["22:80/udp"] });
  expect(await running()).toBe("2 on 2");
});

it("the printed restore returns to a release that has failed after it opened", async () => {
  await release(1, "3", { ports: ["22:80/udp"] });
  await data.runPrinted(1, await release(1, "9", { rollout: { on_failure: "print" } }), /^restore n1/);
  expect(await running()).toBe("3 on 3");
});
