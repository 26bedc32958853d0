// Releases whose data goes back, together with a build, a secret, a drain and a second node.
import { afterAll, beforeAll, expect, it } from "vitest";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DataFleet, PASSWORD } from "./support/data-fleet.ts";

let data: DataFleet;

/** The application writes its version as the schema, and is healthy only with a version that is not `bad`. */
const files = (version: string): Record<string, string> => ({
  "host-roles/notes.yaml": `role: notes
description: Notes.
drain: { out: "echo out >>/root/drains", in: "echo in >>/root/drains" }
rollout: { health_timeout: 2s, max_unavailable: 1 }
resources:
  - { type: compose, name: notes, source: notes, build: [app], rollback_data: true, env: { KEY: { secret_ref: "env:NEXT_KEY" } } }
`,
  "host-roles/notes/files/notes/image/Dockerfile": `FROM ${REGISTRY}/app:1.0\nENV SCHEMA=${version}\n`,
  "host-roles/notes/files/notes/compose.yaml": `services:
  app:
    build: image
    container_name: notes
    restart: unless-stopped
    environment: [KEY]
    command: [sh, -c, "echo key $$KEY; echo $$SCHEMA >>/data/schema; exec app"]
    healthcheck: { test: "[ $$SCHEMA != bad ]", interval: 1s, retries: 2 }
    volumes: ["notes:/data"]
    networks: { default: { ipv4_address: 172.29.0.9 } }
volumes: { notes: {} }
networks: { default: { ipam: { config: [{ subnet: 172.29.0.0/24 }] } } }
`,
});

const onNodes = (script: string): Promise<string[]> => Promise.all(data.nodes.map((node) => sh(node, script)));
const STATE = "docker exec notes sh -c 'echo $SCHEMA $(uniq /data/schema)'; tail -n 1 /root/drains";

beforeAll(async () => {
  data = await DataFleet.start("data-features", 2);
  await data.fleet.registry.pushApp("1.0");
  data.commit(files("one"), { n1: ["backup", "notes"], n2: ["backup", "notes"] });
  await data.run(0, "reconcile");
});
afterAll(() => data?.stop());

it("a failed build goes back on the canary, which returns to service", async () => {
  data.commit(files("bad"));
  expect(await data.run(1, "reconcile")).toContain("and was rolled back");
  expect(await onNodes(STATE)).toEqual(["one one\nin", "one one\nin"]);
});

it("a good one reaches both nodes, and rollback --with-data takes both back in a freeze", async () => {
  data.commit(files("two"));
  await data.run(0, "reconcile");
  expect(await onNodes(STATE)).toEqual(["two one two\nin", "two one two\nin"]);
  await data.run(0, "check");
  await data.run(0, "freeze", "--reason", "an incident");
  await onNodes("rm /root/drains");
  await data.run(0, "rollback", "role:notes", "--with-data", "--reason", "a test");
  expect(await onNodes(`${STATE}; head -n 1 /root/drains`)).toEqual(["one one\nin\nout", "one one\nin\nout"]);
  expect(data.printed).not.toContain(PASSWORD);
});
