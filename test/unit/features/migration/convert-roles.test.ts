import * as fc from "fast-check";
import { expect, it } from "vitest";
import { overlayWrites } from "../../../../src/desired/edit/overlay.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { planMigration } from "../../../../src/features/migration/fleet-files/plan-migration.ts";
import { assignmentsOf } from "../../../../src/units/index.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { version2Fleets } from "./version-2-fleets.ts";

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

function load(files) {
  const { state, diagnostics } = loadDesired(files);
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);

  const textsOn = (node) =>
    assignmentsOf(node, state)
      .flatMap(({ resources }) => resources)
      .map(({ spec, content }) =>
        spec.type === "file" ? [spec.path, decoder.decode(content.bytes())] : ["command", spec.env.A],
      );
  const digests = state.nodes.map((node) => assignmentsOf(node, state).map(({ digest }) => digest));
  return {
    state,
    digests,
    texts: Object.fromEntries(state.nodes.map((node) => [node.name, Object.fromEntries(textsOn(node))])),
  };
}

it("generated roles of version 2 give every node the bytes that they gave it in that version", async () => {
  await fc.assert(
    fc.property(version2Fleets({ hasJinjaValues: true }), ({ files, expected }) => {
      expect(load(textFiles(files)).texts).toEqual(expected);
    }),
    { numRuns: 150 },
  );
});

it("they give the same bytes and node digests once migrated, keep their comments, and need no converter", async () => {
  await fc.assert(
    fc.property(version2Fleets(), ({ files, expected }) => {
      const stored = textFiles(files);
      const before = load(stored);
      const { writes, obstacles, diagnostics } = planMigration(stored, before.state);
      expect({ obstacles, diagnostics }).toEqual({ obstacles: [] });

      const migrated = { ...overlayWrites(stored, writes), converter: undefined };
      const after = load(migrated);
      expect(after.texts).toEqual(expected);
      expect(after.digests).toEqual(before.digests);
      for (const role of ["plain", "jinja"])
        expect(decoder.decode(migrated.read(`host-roles/${role}.yaml`).bytes())).toMatch(/^# A comment\./);
    }),
    { numRuns: 150 },
  );
});
