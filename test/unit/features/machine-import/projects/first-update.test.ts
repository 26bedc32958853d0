import { expect, it } from "vitest";
import { simulatedImageId } from "../../../../../src/simulation/stacks/memory-engine.ts";
import { FleetDesk } from "../../../../support/workspace/fleet-desk.ts";
import { composeFile, importMachine } from "./imported-machine.ts";

const DATABASE = "  db: { image: postgres:17, restart: always, volumes: [./db:/var/lib/postgresql/data] }\n";
const SOURCE = "host-roles/shop/files/shop/compose.yaml";
const ROLE = "host-roles/shop.yaml";

const fleetFile = (generation: number): string => `version: 3\ncounters: written\ngeneration: ${generation}\n`;

it.each([
  ["no storage", composeFile(), [], undefined],
  ["a mount", composeFile("volumes: [./data:/data]"), [], ["app"]],
  ["a disk of media", composeFile("volumes: [/mnt/media:/media]"), [], ["app"]],
  ["Docker's socket", composeFile("volumes: [/var/run/docker.sock:/var/run/docker.sock]"), [], undefined],
  ["its image's volume", composeFile(), ["/data"], ["app"]],
  ["a database", composeFile() + DATABASE, [], ["db", "app"]],
])("an unedited import of an application with %s gets a new image", async (_, compose, volumes, holders) => {
  const services = compose.includes("db:") ? ["app", "db"] : ["app"];
  const { after, stack } = await importMachine({
    files: { "compose.yaml": compose },
    containers: services.map((service) => ({ service })),
    probes: { "shop-app-1": [`volumes ,${volumes.map(encodeURIComponent)},`] },
  });
  expect(stack().holds_data).toEqual(holders);

  const files = { ...after, "roster/fleet.yaml": fleetFile(1) };
  const desk = new FleetDesk(["n1"], files);
  const { engine } = desk.nodes.get("n1");
  Object.assign(engine, { state: "running", anonymousVolumes: [{ stack: "shop", service: "app", volumes }] });
  const first = await desk.reconcile();
  expect(first.exit, first.text).toBe(0);

  desk.earlier = files;
  desk.merge({
    ...files,
    "roster/fleet.yaml": fleetFile(2),
    [ROLE]: files[ROLE].replace("version: 1", "version: 2"),
    [SOURCE]: files[SOURCE].replace("app:1", "app:2"),
  });
  for (const { exit, text } of [await desk.plan(), await desk.reconcile()]) expect(exit, text).toBe(0);
  expect(engine.containers.find(({ service }) => service === "app").imageId).toBe(simulatedImageId("app:2"));
});
