import { expect, it } from "vitest";
import { putFile } from "../../../../../src/simulation/files/file-operations.ts";
import { FleetDesk } from "../../../../support/workspace/fleet-desk.ts";

function files(version: number, mode: string, content: string): Record<string, string> {
  const resources = [{ type: "file", path: "/etc/site", content }];
  return {
    "roster/fleet.yaml": `{ version: 3, generation: ${version} }`,
    "roster/nodes/n1.yaml": "{ name: n1, class: a, address: n1.example.org, roles: [site] }",
    "host-roles/site.yaml": JSON.stringify({ role: "site", description: "A site.", version, mode, resources }),
  };
}

it("an audit after the commit that enforces a role does not make that commit's change a manual one", async () => {
  const desk = new FleetDesk(["n1"], files(1, "observe", "found"));
  putFile(desk.nodes.get("n1"), "/etc/site", "found");
  await desk.reconcile();
  desk.merge(files(2, "enforce", "wanted"));
  await desk.audit();
  const text = (await desk.plan()).text.replace(/\s+/g, " ");
  expect(text).toContain("declaration changed change write file:/etc/site");
  expect(text).not.toContain("since the last run");
});
