// Releases whose data goes back, together with a build, a secret, a drain, a second node and other storage.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { afterAll, beforeAll, describe, expect, it } from "vitest";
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
  await onNodes("echo in >/root/drains");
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

describe("a release that also changes its storage", () => {
  const service = (tag: string, volumes: readonly string[], more: object = {}) => ({
    image: `${REGISTRY}/app:${tag}`,
    restart: "unless-stopped",
    stop_grace_period: "0s",
    command: ["sh", "-c", "for one in /data/*/; do echo $$VERSION >>$${one}schema; done; exec app"],
    healthcheck: { test: "[ $$VERSION != bad ]", interval: "500ms", retries: 1 },
    volumes,
    ...more,
  });

  async function release(code: number, services: object, uses = {}, more = {}, keys = {}): Promise<string> {
    const storage = { "/mnt/media": "external", ...uses };
    const resources = [{ type: "compose", name: "wiki", source: "wiki", rollback_data: true, data: storage, ...keys }];
    const role = { role: "wiki", description: "A wiki.", rollout: { health_timeout: "1s" }, resources };
    const compose = { services, volumes: { pages: {}, redis: {}, valkey: {}, index: {} } };
    const own = {
      "host-roles/wiki.yaml": JSON.stringify(role),
      "host-roles/wiki/files/wiki/compose.yaml": JSON.stringify(compose),
    };
    data.commit({ ...own, ...more }, { n1: ["backup", "notes", "wiki"] });
    return data.run(code, "reconcile");
  }

  const schemas = (): Promise<string> =>
    sh(
      data.nodes[0],
      "cd /var/lib/docker/volumes; for one in wiki_*/_data /mnt/media /srv/wiki/*/; do echo $one $(cat $one/schema 2>/dev/null); done",
    );
  const FIRST = ["pages:/data/pages", "/mnt/media:/data/media"];
  const named = { container_name: "wiki" };

  beforeAll(async () => {
    for (const tag of ["1", "2", "bad"]) await data.fleet.registry.pushApp(tag);
    await data.run(0, "unfreeze");
    await data.run(0, "rollout", "start", "role:notes");
    await sh(data.nodes[0], "mkdir -p /mnt/media /srv/wiki/old; echo original >/srv/wiki/old/schema");
    await release(0, { app: service("1", FIRST, named), redis: service("1", ["redis:/data/cache"]) });
  });

  it("takes back what it has newly included, newly mounted or created", async () => {
    const added = ["./old:/data/old", "./plugins:/data/plugins", "index:/data/index"];
    const services = { app: service("bad", [...FIRST, ...added], named), redis: service("1", ["redis:/data/cache"]) };
    const shipped = { "host-roles/wiki/files/wiki/plugins/settings": "on\n" };
    expect(await release(1, services, { "/mnt/media": "include" }, shipped)).toContain("and was rolled back");
    expect((await schemas()).split("\n")).toEqual([
      "wiki_index/_data",
      "wiki_pages/_data 1 1",
      "wiki_redis/_data 1 1",
      "/mnt/media 1 1",
      "/srv/wiki/old/ original",
      "/srv/wiki/plugins/",
    ]);
  });

  it("does not begin if a new mount contains existing data", async () => {
    const services = { app: service("2", [...FIRST, "/var/lib/docker/volumes:/volumes"], named) };
    const refusal = await release(1, services, { "/var/lib/docker/volumes": "include" });
    expect(refusal).toContain("a new mount contains wiki_pages");
  });

  it("goes back with its data across a renamed and a replaced service", async () => {
    await sh(data.nodes[0], "docker compose -p wiki down");
    const services = { web: service("2", FIRST, named), valkey: service("2", ["valkey:/data/cache"]) };
    const [, waiver] = /start_empty: \[(valkey@\w+)\]/.exec(await release(1, services));
    await release(0, services, {}, {}, { start_empty: [waiver] });

    await data.run(0, "rollback", "role:wiki", "--with-data", "--reason", "a test");
    expect(await schemas()).toMatch(/wiki_pages\/_data 1 1 1\nwiki_redis\/_data 1 1 1\n/);
    expect(await sh(data.nodes[0], "docker ps -a -f name=wiki --format '{{.Image}} {{.State}}' | uniq")).toBe(
      `${REGISTRY}/app:1 running`,
    );
  });
});
