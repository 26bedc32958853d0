import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { planMigration } from "../../../../src/features/migration/fleet-files/plan-migration.ts";
import { node, role, textFiles } from "../../../support/desired/text-files.ts";

it.each([
  ["cp a b; rm a", 1],
  ["set -e; dump | gzip >a", 1],
  ["set -e; cp a b; rm a", 0],
  ["set +e; cp a b; rm a", 0],
  ["cp a b && rm a", 0],
])("migrate lists the script %j %i times, for all its nodes", (run, count) => {
  const files = textFiles({
    "roster/fleet.yaml": "version: 2\ngeneration: 1\n",
    "roster/nodes/n1.yaml": node("n1", "roles: [shop]\n"),
    "roster/nodes/n2.yaml": node("n2", "roles: [shop]\n"),
    "host-roles/shop.yaml": role("shop", "", ` [{ type: command, id: move, run: "${run}", creates: /b }]`),
  });

  const { notes } = planMigration(files, loadDesired(files).state);
  expect(notes.filter((note) => note.includes("scripts of role:shop: move"))).toHaveLength(count);
});
