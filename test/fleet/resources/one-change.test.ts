import { afterAll, beforeAll, expect, test } from "vitest";
import { FleetRepository, fleetFile } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { beginListingProcesses, endListingProcesses } from "../started-processes.ts";
import { serviceRole } from "./two-services.ts";

let fleet: Fleet;
let repository: FleetRepository;

beforeAll(async () => {
  fleet = await startFleet({ id: "one-change", nodes: 1 });
  repository = new FleetRepository(fleet);
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

async function reconcile(generation: number, ports: string): Promise<void> {
  const one = serviceRole("one").replace("version: 1", `version: ${generation}`).replace("1\\n2\\n", ports);
  repository.writeFleet({ one, two: serviceRole("two") });
  const settings = fleetFile(generation).replace("user: ops", "user: root, become: none").replace("300ms", "0s");
  repository.write({ "roster/fleet.yaml": settings });
  repository.commit();

  const { code, stdout } = await repository.rollcall("reconcile");
  expect(code, stdout).toBe(0);
}

async function countReceivedBytes(node: FleetNode): Promise<number> {
  const { stdout } = await node.exec("cat /proc/net/dev");
  return Number(/eth0: *(\d+)/.exec(stdout)?.[1]);
}

test("one changed file with a restart takes a bounded number of processes, calls of systemctl and bytes", async () => {
  const [node] = fleet.nodes as [FleetNode];
  await reconcile(1, "first");

  const bytesBefore = await countReceivedBytes(node);
  await beginListingProcesses(node);
  await reconcile(2, "second");
  const processes = await endListingProcesses(node);
  const bytes = (await countReceivedBytes(node)) - bytesBefore;

  expect((await node.exec("cat /etc/one/ports")).stdout).toBe("second");
  expect(processes.length, processes.join(" ")).toBeLessThanOrEqual(110);
  expect(processes.filter((name) => name === "systemctl").length).toBeLessThanOrEqual(7);
  expect(bytes).toBeLessThanOrEqual(300_000);
});
