import { expect, it } from "vitest";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { planMigration } from "../../../../src/features/migration/fleet-files/plan-migration.ts";
import { assignmentsOf } from "../../../../src/units/index.ts";
import { textFiles } from "../../../support/desired/text-files.ts";

const fleet = (syntax) =>
  textFiles({
    "roster/fleet.yaml": "version: 2\ngeneration: 1\n",
    "roster/nodes/n1.yaml": "name: n1\nclass: a\naddress: 192.0.2.1\n",
    "host-roles/host.yaml": `role: host\nversion: 1\ndescription: Base.\n${syntax}resources:
  - { type: systemd_unit, name: a.timer, state: started, enabled: true, must_succeed: true }
`,
  });

// Version 0.10.0 computed these digests of the role and of its node.
it.each([
  ["", "a06d519ad746fc55", "53d15535a798fc7c"],
  ["syntax: jinja\n", "5b7c3684af6efed0", "53d15535a798fc7c"],
])(
  "a role of version 2 with must_succeed keeps its digests, and migrate removes the key (%#)",
  (syntax, ...digests) => {
    const files = fleet(syntax);
    const { state } = loadDesired(files);
    const [assignment] = assignmentsOf(state.nodes[0], state);
    expect([state.roles.get("host").digest, assignment.digest].map((digest) => digest.slice(0, 16))).toEqual(digests);

    const { writes, obstacles } = planMigration(files, state);
    expect(obstacles).toEqual([]);
    expect(writes.find(({ path }) => path === "host-roles/host.yaml").text).not.toContain("must_succeed");
    expect(loadDesired(overlayWrites(files, writes)).diagnostics).toEqual([]);
  },
);
