import { afterAll, beforeAll, expect, it } from "vitest";
import type { FleetNode } from "../../fleet/fleet-node.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { fillDockerDisk, listContainers, sh, useCompose5, useFillableDisk, usePodman } from "./support/docker-node.ts";
import { logIn, type PushedImage, REGISTRY } from "./support/registry.ts";

const STACK = `services:
  db:
    image: ${REGISTRY}/postgres:17
    environment: { POSTGRES_PASSWORD: secret }
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 1s, start_period: 60s }
  app:
    image: ${REGISTRY}/app:stable
    environment: { GREETING: hello, DB_HOST: db, DB_PASSWORD: secret }
    ports: ["80:8000"]
    volumes: ["./message:/etc/app/message:ro"]`;

let fleet: ComposeFleet;
let images: PushedImage[];

beforeAll(async () => {
  fleet = await startComposeFleet("compose-nodes", 2);
  images = [await fleet.registry.pushApp("stable", { version: "1.0" }), await fleet.registry.pushPostgres("17")];
});
afterAll(() => fleet?.stop());

async function expectStackToRun(node: FleetNode): Promise<void> {
  await expect(sh(node, `docker pull ${images[0].reference}`)).rejects.toThrow(/auth|login/);
  await logIn(node);
  await sh(
    node,
    `mkdir /srv/shop; cd /srv/shop; echo one >message; echo '${STACK}' >compose.yaml
docker compose up -d`,
  );
  const page = async () => (await fetch(`http://${node.address}/`)).text();
  await expect.poll(page, { timeout: 60_000, interval: 300 }).toBe("version=1.0 greeting=hello file=one rows=0\n");
  expect(await listContainers(node, "shop")).toMatchObject([
    { service: "app", imageId: images[0].id, state: "running" },
    { service: "db", imageId: images[1].id, state: "running" },
  ]);
}

it("Compose 2 runs a stack on Podman's socket", async () => {
  const node = fleet.nodes[1];
  await usePodman(node);
  await expectStackToRun(node);
  expect(await sh(node, "docker compose version --short; podman ps -q | wc -l")).toMatch(/^2\..*\n2$/);
});

it("Compose 5 runs a stack on Docker, and pulls a moved tag only while the disk has room", async () => {
  const node = fleet.nodes[0];
  await Promise.all([useCompose5(node), useFillableDisk(node)]);
  expect(await sh(node, "docker compose version --short")).toBe("dev");
  await expectStackToRun(node);
  const { reference } = await fleet.registry.pushApp("stable", { mode: "crash" });
  const free = await fillDockerDisk(node);
  await expect(sh(node, `docker pull ${reference}`)).rejects.toThrow("no space left on device");
  await free();
  await expect(sh(node, `docker run --pull always ${reference}`)).rejects.toThrow("cannot load module payments");
});
