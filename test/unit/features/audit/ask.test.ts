import { expect, it } from "vitest";
import { FleetDesk, fleetFiles } from "../../../support/workspace/fleet-desk.ts";

const NAMES = ["n1", "n2", "n3"];

it("ask groups nodes by their answer, and lists the unreachable ones", async () => {
  const fleet = new FleetDesk(NAMES, fleetFiles(NAMES, 1, "one\n"));
  fleet.faults = [{ node: "n3", fault: "unreachable" }];
  await fleet.reconcile();
  expect(await fleet.ask("file:/etc/site")).toMatchObject({
    exit: 4,
    document: {
      answers: [{ answer: expect.stringMatching(/^sha256 [0-9a-f]{64}, 0644 root:root$/), nodes: ["n1", "n2"] }],
      outcomes: [{ node: "n3", outcome: "unreachable" }],
    },
  });
  fleet.faults = [];
  expect((await fleet.ask("file:/etc/site")).document.answers).toHaveLength(2);
  expect((await fleet.ask("package:nowhere")).text).toMatch(/^not installed +3 +n1, n2, n3$/m);
  expect((await fleet.ask("service:nowhere")).text).toMatch(/^no such service +3/m);
  expect(await fleet.ask("uptime")).toMatchObject({ exit: 64, document: { error: { code: "unknown-fact" } } });
});
