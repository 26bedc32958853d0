import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { planMigration } from "../../../../src/features/migration/fleet-files/plan-migration.ts";
import { node, role, textFiles } from "../../../support/desired/text-files.ts";

const COMPOSE = `services:
  app: { image: "app:1", restart: always }
  db: { image: "postgres:17", restart: always }
`;

it.each([
  ["", 1],
  ["holds_data: [db]", 0],
])("migrate lists a stack with the keys %j %i times, for all its nodes", (keys, count) => {
  const files = textFiles({
    "roster/fleet.yaml": "version: 2\ngeneration: 1\n",
    "roster/nodes/n1.yaml": node("n1", "roles: [shop]\n"),
    "roster/nodes/n2.yaml": node("n2", "roles: [shop]\n"),
    "host-roles/shop.yaml": role("shop", "", ` [{ type: compose, name: shop, source: shop, ${keys} }]`),
    "host-roles/shop/files/shop/compose.yaml": COMPOSE,
  });
  const { notes } = planMigration(files, loadDesired(files).state);
  expect(notes.filter((note) => /stack shop of role:shop .* holds_data: \[app, db\]/.test(note))).toHaveLength(count);
});
