import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { planMigration } from "../../../../src/features/migration/fleet-files/plan-migration.ts";
import { EMPTY_OBSERVED_STATE } from "../../../../src/observed/observed-state.ts";
import { unitsOf } from "../../../../src/units/index.ts";
import { EXECUTABLE, VERSION_2_ROLES } from "../../../compatibility/digests/version-2-roles.ts";
import { textFiles } from "../../../support/desired/text-files.ts";

const RECORDED = JSON.parse(
  readFileSync(new URL("../../../compatibility/digests/version-2-roles.json", import.meta.url), "utf8"),
);

function filesWith(bits: string) {
  const fleet = `${VERSION_2_ROLES["roster/fleet.yaml"]}executable_bits: ${bits}\n`;
  const files = textFiles({ ...VERSION_2_ROLES, "roster/fleet.yaml": fleet });
  for (const path of EXECUTABLE) files.read(path).isExecutable = true;
  return files;
}

function digestsOf(files) {
  const units = unitsOf(loadDesired(files).state, EMPTY_OBSERVED_STATE);
  return Object.fromEntries(
    units.map(({ id, digest, spec, targets }) => [id, { digest, spec, nodes: targets.map((target) => target.digest) }]),
  );
}

it.each(["ignored", "tracked"])("roles of version 2 with executable bits %s keep the digests of 0.10.0", (bits) => {
  expect(digestsOf(filesWith(bits))).toEqual(RECORDED[bits]);
});

it("a migration changes the node digests only for executable files, which it names, and for watched ids that a node lacks", () => {
  const files = overlayWrites(filesWith("ignored"), [{ path: "host-roles/unassigned.yaml", text: null }]);
  const { writes, notes, obstacles } = planMigration(files, loadDesired(files).state);
  const after = Object.entries(digestsOf(overlayWrites(files, writes)));

  const changed = after.filter(([id, { nodes }]) => String(nodes) !== String(RECORDED.ignored[id].nodes));
  expect(changed.map(([id]) => id)).toEqual(["role:jinja", "role:selective", "role:stack"]);
  expect(notes.filter((note) => note.includes("gets a release on n1, n2"))).toHaveLength(2);
  expect(notes).toContainEqual(expect.stringMatching(/^host-roles\/jinja.yaml:8 looks like a template/));
  expect(obstacles).toEqual([]);
});
