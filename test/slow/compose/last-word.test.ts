import { afterAll, beforeAll, expect, it } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { sh, useCompose } from "./support/docker-node.ts";
import { logIn, REGISTRY } from "./support/registry.ts";
import { touchedBy } from "./support/shop.ts";

const secrets = { NOTE: "a harmless note" };
let fleet: ComposeFleet;
let node: FleetNode;
let repository: FleetRepository;
let settings = { app: "", mask: "1777", tag: "1.0", anchor: "" };
let version = 0;

async function run(code: number, ...words: string[]): Promise<string> {
  const { code: actual, stdout, stderr } = await repository.rollcall(...words);
  expect(actual, stdout + stderr).toBe(code);
  return (stdout + stderr).replace(/\s+/g, " ");
}

/** Merges an edit, and returns what was printed and which services were touched. */
async function change(code: number, edit: Partial<typeof settings>) {
  settings = { ...settings, ...edit };
  const { app, mask, tag, anchor } = settings;
  const common = "restart: always, command: [app, worker], stop_grace_period: 1s";
  repository.write({
    "roster/fleet.yaml": `version: 3
counters: written
generation: ${++version}
defaults: { user: ops, connect_timeout: 60s, step_timeout: 120s }
rollout: { health_wait: 300ms, health_timeout: 6s }
secrets: { env: [NOTE] }
`,
    "host-roles/shop.yaml": `role: shop
description: The shop.
version: ${version}
vars: { note: { secret_ref: "env:NOTE" } }
resources: [{ type: compose, name: shop, source: shop, templates: [compose.yaml] }]
`,
    "host-roles/shop/files/shop/compose.yaml": `services:
  app: { image: "${REGISTRY}/app:1.0", ${common}, environment: { MASK: ${mask} }, ${app} }
  worker:
    <<: { image: "${REGISTRY}/app:${tag}", ${common} }
    labels:
      note: {{ note }}
`,
    ...(anchor !== "" && {
      "host-roles/shop/files/shop/compose.override.yaml": `x-app: &app { ${anchor} }\nservices: { app: { <<: *app } }\n`,
    }),
  });
  repository.commit();
  let printed = "";
  const touched = await touchedBy(node, async () => {
    printed = await run(code, "reconcile");
  });
  return { printed, touched };
}

const inspect = (service: string, template: string) => sh(node, `docker inspect -f '${template}' shop-${service}-1`);

beforeAll(async () => {
  fleet = await startComposeFleet("compose-last-word", 1);
  [node] = fleet.nodes;
  for (const tag of ["1.0", "1.1"]) await fleet.registry.pushApp(tag);
  await logIn(node);
  repository = new FleetRepository(fleet, secrets);
  repository.writeFleet({ shop: "" });
  await change(0, {});
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

it("containers of version 0.4.0 stay, and are recreated for an edit that its digest misses", async () => {
  const record = "/var/lib/rollcall/stack-shop";
  await sh(node, `sed -i -E '/^(hash|hashed|source) /d; /^service /s/ [^ ]+$//' ${record}`);
  await run(0, "audit");
  expect((await change(0, { tag: "1.1" })).touched).toEqual(["worker"]);
  await sh(node, `sed -i -E '/^(hash|hashed|source) /d' ${record}`);
  expect((await change(0, { mask: "01777" })).touched).toEqual(["app"]);
  expect(await inspect("app", "{{.Config.Env}}")).toContain("MASK=1023");
});

// From here on the node has a Compose that ignores `!override` in an anchor. Later versions and rollcall obey it.
it("another version of Compose changes nothing by itself", async () => {
  await useCompose(node, "2.26.1");
  await run(0, "audit");
  expect((await change(0, { anchor: "x-unused: 1" })).touched).toEqual([]);
});

it("a privilege that the plan did not show stops the change before anything is written", async () => {
  const { printed, touched } = await change(1, { app: "cap_add: [NET_ADMIN]", anchor: "cap_add: !override [CHOWN]" });
  expect(printed).toMatch(/the plan did not show .* app has "cap_add NET_ADMIN".*nothing was changed/);
  expect([touched, await sh(node, "cat /srv/shop/*.yaml")]).toEqual([[], expect.not.stringContaining("cap_add")]);
});

it("a privilege that the plan showed reaches the container", async () => {
  const app = `cap_add: [NET_ADMIN], ports: ["81-82:8001-8002"], volumes: ["/etc/:/host:ro"], dns: [192.0.2.1]`;
  expect((await change(0, { app, anchor: "dns: !override [192.0.2.9]" })).touched).toEqual(["app"]);
  expect(await inspect("app", "{{.HostConfig.CapAdd}}")).toContain("NET_ADMIN");
});

it("a service that only the node's Compose sees changed fails the change, until a label recreates it", async () => {
  const app = settings.app.replace("192.0.2.1", "192.0.2.2");
  const { printed, touched } = await change(1, { app });
  expect([printed, touched]).toEqual([expect.stringMatching(/rolled back: .*compose-differs.* app .*label/), []]);
  expect(await sh(node, "cat /srv/shop/compose.yaml")).toContain("192.0.2.1");
  expect((await change(0, { app: `${app}, labels: [a=1]` })).touched).toEqual(["app"]);
  expect(await inspect("app", "{{.HostConfig.Dns}}")).toContain("192.0.2.2");
});

it("a manual edit of a Compose file is repaired without touching a container", async () => {
  await sh(node, "sed -i s/a=1/a=2/ /srv/shop/compose.yaml");
  expect(await touchedBy(node, () => run(0, "apply", node.name))).toEqual([]);
  await run(0, "audit");
});

it("a privilege that arrives in the value of a secret is refused", async () => {
  secrets.NOTE = "another note\n    privileged: true";
  const { printed, touched } = await change(1, {});
  expect([printed, touched]).toEqual([expect.stringMatching(/start: config-refused/), []]);
  expect(await sh(node, "cat /srv/shop/compose.yaml")).not.toContain("privileged");
});
