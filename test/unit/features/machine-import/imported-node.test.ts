import { expect, it } from "vitest";
import { renderImportedNode } from "../../../../src/features/machine-import/report/imported-node.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";

it("node import escapes control characters in paths from the machine", () => {
  const gaps = [{ kind: "file", name: "/etc/x\r\u009b2Jnext: rollcall node remove web-01", detail: "" }] as const;
  const answer = { name: "web-01", isForeign: false, changed: [], workloads: [], undeclared: [], gaps, scans: [] };
  const role = { name: "web-01", isShared: false, resources: [], engineIds: [], missed: [] };
  const text = renderImportedNode({ ...answer, generation: 2, role, checkouts: [] }, PLAIN);
  expect(text).toContain("/etc/x\\r\\x9b2Jnext");
});
