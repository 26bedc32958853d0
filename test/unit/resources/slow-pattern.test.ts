import { expect, it } from "vitest";
import { putFile } from "../../../src/simulation/files/file-operations.ts";
import { FleetDesk, fleetFiles } from "../../support/workspace/fleet-desk.ts";

const BANNER = "Authorized users only and all activity may be monitored and reported.\n";
const RUNAWAY = String.raw`^(\w+\s?)+=`;

it.each([
  ["match", { type: "line", path: "/etc/banner", line: "a=1", match: RUNAWAY }],
  ["after", { type: "block", path: "/etc/banner", name: "own", content: "a=1\n", after: RUNAWAY }],
])(
  "a runaway expression in %s is an error of its resource, on the node whose file causes it",
  async (_key, resource) => {
    const desk = new FleetDesk(["n1", "n2"], fleetFiles(["n1", "n2"], 1, "", { resources: [resource] }));
    putFile(desk.nodes.get("n1"), "/etc/banner", BANNER);
    putFile(desk.nodes.get("n2"), "/etc/banner", "a=0\n");
    const { text, document } = await desk.check();
    expect(document.reports.map(({ items }) => items.map(({ severity }) => severity))).toEqual([["error"], ["drift"]]);
    expect(text).toMatch(/\/etc\/banner.*slow.pattern/s);
  },
);
