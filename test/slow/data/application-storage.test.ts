// One node runs a tunnel that takes over its storage, and another role's services that use the tunnel's network.
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DataFleet, FLEET_FILE, SCRIPT } from "./support/data-fleet.ts";

const STATE = "/var/lib/docker/volumes/vpn_state/_data";
const REASON = ["--reason", "a test"];

function vpnFiles(tag: string, stackKeys = ""): Record<string, string> {
  return {
    "host-roles/vpn.yaml": `role: vpn
description: A tunnel.
resources:
  - { type: directory, path: /srv/vpn/logs }
  - { type: compose, name: vpn, source: vpn, holds_data: [], data: { state/cache: disposable, ./data/tmp: disposable }, ${stackKeys} }
`,
    "host-roles/vpn/files/vpn/data/seed": tag,
    "host-roles/vpn/files/vpn/uploads/.gitkeep": "",
    "host-roles/vpn/files/vpn/compose.yaml": `services:
  tunnel:
    image: ${REGISTRY}/app:${tag}
    container_name: tun
    restart: unless-stopped
    command: [sh, -c, "chown -R 1999:1999 /data /logs; chmod -R 700 /data /logs; exec app worker"]
    ports: ["127.0.0.1:8000:8000", "127.0.0.1:8001:8001"]
    volumes: ["state:/state", "./data:/data", "./logs:/logs", "./uploads:/uploads"]
volumes: { state: {} }
`,
  };
}

const WEB_FILES = {
  "host-roles/web.yaml": `role: web
description: Services behind the tunnel.
requires: [vpn]
resources: [{ type: compose, name: web, source: web }]
`,
  "host-roles/web/files/web/compose.yaml": `x-common: &common { image: "${REGISTRY}/app:1", restart: unless-stopped, init: true }
services:
  site: { <<: *common, network_mode: "container:tun", environment: { GREETING: hello } }
  admin: { <<: *common, network_mode: "service:site", command: [httpd, -f, -p, "8001", -h, /www] }
`,
};

let data: DataFleet;
let node: FleetNode;

const attributesOf = (paths: string): Promise<string> => sh(node, `cd /srv/vpn; stat -c %u:%g:%a ${paths} | uniq`);
const tunnelStart = (): Promise<string> => sh(node, "docker inspect -f '{{.State.StartedAt}}' tun");

async function countAnswers(): Promise<number> {
  const { stdout } = await node.exec(
    "curl -sm 20 http://127.0.0.1:8000/cgi-bin/index.cgi http://127.0.0.1:8001/cgi-bin/index.cgi",
  );
  return stdout.match(/version=1/g)?.length ?? 0;
}

beforeAll(async () => {
  data = await DataFleet.start("application-storage", 1);
  [node] = data.nodes;
  for (const tag of ["1", "2", "3"]) await data.fleet.registry.pushApp(tag);
  await data.fleet.registry.pushApp("bad", { mode: "crash" });

  const fleetFile = `${FLEET_FILE.replace(", health_timeout: 120s", "")}drift: { heal: true }\n`;
  data.commit({ ...vpnFiles("1"), ...WEB_FILES, "roster/fleet.yaml": fleetFile }, { n1: ["backup", "vpn", "web"] });
  await data.run(0, "reconcile");
});
afterAll(() => data?.stop());

it("a release keeps the owners and modes that the container and the operator have set, and joins the other role again", async () => {
  await sh(node, "chown -R 1500:1500 /srv/vpn/uploads");
  await data.run(0, "check");

  data.repository.write(vpnFiles("2"));
  expect(await data.run(0, "plan")).toContain("interrupts web/site");
  data.commit({});
  await data.run(0, "reconcile");

  expect(await attributesOf("data data/seed logs uploads")).toBe("1999:1999:700\n1500:1500:755");
  expect(await sh(node, "cat /srv/vpn/data/seed")).toBe("2");
  expect(await countAnswers()).toBe(2);
});

it("a backup leaves out disposable subdirectories", async () => {
  await sh(
    node,
    `for path in ${STATE}/cache ${STATE}/cached /srv/vpn/data/tmp; do mkdir $path; echo saved >$path/note; done`,
  );
  await data.run(0, "backup", "role:vpn");
  expect(await sh(node, `${SCRIPT} restic ls --tag complete,data=compose:vpn latest | grep /note`)).toBe(
    `${STATE}/cached/note`,
  );
});

it("a restore refuses a time in the future, and offers the day that an unknown id resembles", async () => {
  const restore = ["restore", "role:vpn", "n1", ...REASON, "--snapshot"];
  expect(await data.run(64, ...restore, "2150-01-01")).toContain("is in the future");
  expect(await data.run(2, ...restore, "20260101")).toContain("--snapshot 2026-01-01");
});

describe("the services in the tunnel's network", () => {
  it("answer after a restore, which leaves the disposable subdirectories alone", async () => {
    const notes = `${STATE}/cached/note ${STATE}/cache/note /srv/vpn/data/tmp/note`;
    await sh(node, `echo later | tee ${notes}`);
    await data.run(0, "restore", "role:vpn", "n1", "--snapshot", "latest", ...REASON);
    expect(await sh(node, `cat ${notes}`)).toBe("saved\nlater\nlater");
    expect(await countAnswers()).toBe(2);
  });

  it.each(["restart", "rollback"])("answer after a %s", async (command) => {
    const before = await tunnelStart();
    await data.run(0, command, "role:vpn", ...REASON);
    expect(await tunnelStart()).not.toBe(before);
    expect(await countAnswers()).toBe(2);
  });

  it("answer after a release that has failed", async () => {
    data.commit(vpnFiles("bad"));
    expect(await data.run(1, "reconcile")).toContain("rolled back");
    expect(await countAnswers()).toBe(2);
  });

  it("stay stopped in a release if someone has stopped them, and can start afterwards", async () => {
    await sh(node, "docker stop web-admin-1 web-site-1");
    data.commit(vpnFiles("3", 'owners: { uploads: "root:root" }'));
    await data.run(0, "apply", "n1", "--role", "vpn");
    expect(await countAnswers()).toBe(0);
    expect(await attributesOf("uploads"), "a stated owner").toBe("0:0:755");

    await data.run(0, "apply", "n1", "--role", "web");
    expect(await countAnswers()).toBe(2);
  });

  it("are reported after a restart by hand, and healed", async () => {
    await sh(node, "docker restart tun");
    expect((await data.repository.rollcall("audit", "--json")).stdout).toContain("cut-off");
    expect(await countAnswers()).toBe(0);

    await data.run(0, "reconcile");
    expect(await countAnswers()).toBe(2);
  });

  it("never get an edit of their files through the tunnel's restart, which fails and names them", async () => {
    await sh(node, "sed -i s/hello/edited/ /srv/web/compose.yaml");
    expect(await data.run(1, "restart", "role:vpn", ...REASON)).toContain("compose:web");
    expect(await sh(node, "docker exec web-site-1 env")).toContain("GREETING=hello");
  });
});
