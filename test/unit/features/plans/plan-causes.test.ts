import { beforeEach, describe, expect, it } from "vitest";
import { STATE_DIRECTORY } from "../../../../src/model/node/state-directory.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { FleetDesk } from "../../../support/workspace/fleet-desk.ts";

const fleetFiles = (version: number) => ({
  "roster/fleet.yaml": `version: 3\ngeneration: ${version}\nsecrets: { env: [P] }\n`,
  "roster/nodes/n1.yaml": "name: n1\nclass: a\naddress: 192.0.2.1\n",
  "host-roles/host.yaml": `role: host\nversion: ${version}\ndescription: An application.\nresources:
  - { type: env, id: env, path: /etc/app.env, restarts: [app.service], vars: { A: "${version}", P: { secret_ref: "env:P" } } }
  - { type: file, path: /etc/systemd/system/app.service, content: "[Service]\\nExecStart=/bin/app\\n" }
  - { type: command, id: generate, run_on: [env], run: touch /x, undo: rm /x }
  - { type: systemd_unit, name: app.service, state: started }\n`,
});

let desk: FleetDesk;
beforeEach(async () => {
  desk = new FleetDesk(["n1"], fleetFiles(1));
  desk.secrets = { "env:P": "first-value" };
  expect((await desk.reconcile()).exit).toBe(0);
});

async function plan() {
  const { text, document } = await desk.plan();
  const items = document.units.flatMap(({ groups }) => groups.flatMap((group) => group.items));
  return { text, causes: items.map(({ type, reasons, why }) => `${type} ${reasons}: ${why}`) };
}

const TRIGGERED = ["command run-due: because of env", "systemd_unit restart-due: because of env"];

it("a plan without changes says that it cannot see the value of a secret from the environment", async () => {
  expect((await plan()).text).toContain("Nothing to do on 1 node, unless the secret env:P has a new value\n");
});

it("an unchanged command with run_on names its trigger, and is not called new", async () => {
  desk.merge(fleetFiles(2));
  expect((await plan()).causes).toEqual(["env vars: declaration changed", ...TRIGGERED]);
});

it("a new value of a secret that an audit found is no manual change", async () => {
  desk.secrets = { "env:P": "second-value" };
  await desk.audit();
  const { text, causes } = await plan();
  expect(causes).toEqual(["env secret-rotated: a secret has a new value", ...TRIGGERED]);
  expect(text).not.toContain("manual");
});

it("a rotation that was rolled back is no manual change", async () => {
  desk.secrets = { "env:P": "second-value" };
  const where = (node) => new TextDecoder().decode(node.files.get("/etc/app.env").content.bytes()).includes("second");
  desk.nodes.get("n1").crashing.set("app.service", { afterMs: 0, says: "wrong password", where });
  expect((await desk.reconcile()).text).toContain("rolled-back");
  desk.merge(fleetFiles(2));
  const { text, causes } = await plan();
  expect(causes).toHaveLength(3);
  expect(text).not.toMatch(/manual|changed on the node/);
});

it("a manual edit is overwritten, and the command that it triggers is not", async () => {
  putFile(desk.nodes.get("n1"), "/etc/app.env", "A=9\nP=first-value\n");
  await desk.audit();
  desk.merge(fleetFiles(2));
  expect((await plan()).text).toContain("Overwrites manual changes: env:/etc/app.env of role host");
});

describe("enforcing a stack that was only observed", () => {
  const stack = (version: number, mode: string, image = "app:1") => ({
    "roster/fleet.yaml": `version: 3\ngeneration: ${version}\n`,
    "roster/nodes/n1.yaml": "name: n1\nclass: a\naddress: 192.0.2.1\n",
    "host-roles/host.yaml": `role: host\nversion: ${version}\ndescription: A shop.\nmode: ${mode}
resources: [{ type: compose, name: shop, source: shop }]\n`,
    "host-roles/host/files/shop/compose.yaml": `services: { app: { image: "${image}", restart: always } }\n`,
  });

  /** Audits a project that runs this image, and of which rollcall knows nothing. */
  async function observe(image: string, more = {}): Promise<void> {
    const other = new FleetDesk(["n1"], { ...stack(1, "enforce"), ...more });
    await other.reconcile();
    const node = other.nodes.get("n1");
    for (const name of node.files.list(STATE_DIRECTORY)) node.files.remove(`${STATE_DIRECTORY}/${name}`);
    node.engine.origins.set("shop", { images: new Map([["app", image]]), files: ["/srv/shop/compose.yaml"] });
    desk = new FleetDesk(["n1"], { ...stack(1, "observe"), ...more });
    Object.assign(desk.nodes.get("n1"), { files: node.files, engine: node.engine });
    await desk.reconcile();
    await desk.audit();
  }

  it("overwrites nothing if the project runs as declared", async () => {
    await observe("app:1");
    desk.merge(stack(2, "enforce"));
    const { text, causes } = await plan();
    expect(causes).toEqual([
      "compose adopted: not taken over yet; containers that differ from their files are recreated",
    ]);
    expect(text).not.toMatch(/manual|changed on the node/);
  });

  it("a plan without a reading does not promise that nothing restarts", async () => {
    desk = new FleetDesk(["n1"], stack(1, "enforce"));
    expect((await plan()).text).toContain("running containers may be recreated");
  });

  it("overwrites nothing with a release in the same commit", async () => {
    await observe("app:1");
    desk.merge(stack(2, "enforce", "app:2"));
    const { text } = await plan();
    expect(text).toContain("app 1 → 2");
    expect(text).not.toMatch(/manual|changed on the node/);
  });

  it("does not call a container untouched because only another service is added", async () => {
    await observe("app:1");
    const services = '{ app: { image: "app:1", restart: always }, cron: { image: "cron:1", restart: always } }';
    desk.merge({ ...stack(2, "enforce"), "host-roles/host/files/shop/compose.yaml": `services: ${services}\n` });
    const { text } = await plan();
    expect(text).toContain("app taken over; cron created from cron:1");
    expect(text).not.toMatch(/untouched|nothing restarts/);
  });

  it.each([
    ["before", true, "cron removed"],
    ["after", true, "cron removed"],
    ["before", false, "the project runs cron"],
    ["after", false, "the project runs cron"],
  ])("with an audit %s the commit that drops a service (stopped: %s), it says: %s", async (when, isStopped, said) => {
    const services = '{ app: { image: "app:1", restart: always }, cron: { image: "cron:1", restart: always } }';
    await observe("app:1", { "host-roles/host/files/shop/compose.yaml": `services: ${services}\n` });
    const { engine } = desk.nodes.get("n1");
    engine.containers = engine.containers.map((one) => ({ ...one, isRunning: one.service === "app" || !isStopped }));
    if (when === "before") await desk.audit();
    desk.merge(stack(2, "enforce"));
    if (when === "after") await desk.audit();
    expect((await plan()).text.replace(/\s+/g, " ")).toContain(said);
  });

  it("overwrites another image that runs", async () => {
    await observe("app:hotfix");
    desk.merge(stack(2, "enforce"));
    expect((await plan()).text).toContain("Overwrites manual changes: compose:shop");
  });
});
