// A database whose dump replaces a bind mount, and whose service or storage changes.
import { afterAll, beforeAll, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DataFleet } from "./support/data-fleet.ts";

let data: DataFleet;

function release(code: number, service: string, tag: string): Promise<string> {
  // The copy has the first two capabilities, and no other.
  const load = "grep -E '^CapEff:.0+3$' /proc/self/status && cat >/data/orders";
  const dump = { service, dump: "[ ! -e /before ] || . /before; cat /data/orders", load };
  const resources = [{ type: "compose", name: "shop", source: "shop", data: { [`./db${tag}`]: dump } }];
  const database = {
    image: `${REGISTRY}/app:${tag}`,
    container_name: "database",
    restart: "always",
    cap_drop: ["ALL"],
    cap_add: ["CHOWN", "DAC_OVERRIDE", "NET_ADMIN"],
    stop_grace_period: "0s",
    healthcheck: { test: "true", interval: "2s" },
    volumes: [`./db${tag}:/data`],
  };
  const files = {
    "host-roles/shop.yaml": JSON.stringify({ role: "shop", description: "A shop.", resources }),
    "host-roles/shop/files/shop/compose.yaml": JSON.stringify({ services: { [service]: database } }),
  };
  data.commit(files, { n1: ["backup", "shop"] });
  return data.run(code, "reconcile");
}

const running = (): Promise<string> =>
  sh(data.nodes[0], "docker exec database sh -c 'echo $VERSION $(cat /data/orders)'");

beforeAll(async () => {
  data = await DataFleet.start("data-dump-storage", 1);
  for (const tag of ["1", "2"]) await data.fleet.registry.pushApp(tag);
  await release(0, "db", "1");
  await sh(data.nodes[0], "echo order >/srv/shop/db1/orders; chown 1001:1002 /srv/shop/db1; chmod 750 /srv/shop/db1");
});
afterAll(() => data?.stop());

it("refuses a major version that also renames the service, which would start empty", async () => {
  expect(await release(1, "db2", "2")).toContain("start_empty");
  expect(await running()).toBe("1 order");
});

it("carries the data into a directory that does not exist yet", async () => {
  await release(0, "db", "2");
  expect(await running()).toBe("2 order");
});

it("loads the dump on a new machine", async () => {
  await data.run(0, "backup", "role:shop");
  await data.rebuild(data.nodes[0]);
  await data.run(0, "restore", "n1", "--reason", "it was lost");
  expect(await sh(data.nodes[0], "stat -c '%u:%g %a' /srv/shop/db2")).toBe("1001:1002 750");
  expect(await running()).toBe("2 order");
});

it.each([
  ["restic that stops reading a dump is ended", "head -c 9000000 /dev/zero", "sleep 900", 1],
  ["dump may pause", "sleep 25", "true", 0],
])("a %s", async (_, beforeDump, beforeRestic, code) => {
  await sh(
    data.nodes[0],
    `docker exec database sh -c 'echo ${beforeDump} >/before'
cd /usr/local/sbin
printf '#!/bin/sh\\n[ "$1 $2" != "300 tail" ] || { shift; set -- 5 "$@"; }\\nexec /usr/bin/timeout "$@"\\n' >timeout
printf '#!/bin/sh\\n[ "$4" != --stdin ] || ${beforeRestic}\\nexec /usr/bin/restic "$@"\\n' >restic
chmod +x timeout restic`,
  );
  expect((await data.run(code, "backup", "role:shop")).includes("has stood still")).toBe(code === 1);
});
