import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parseJson } from "../../../src/kit/parse-json.ts";
import { nodeStateSchema } from "../../../src/model/observed/node-record.ts";
import { readStateWithSharedResources } from "../../../src/observed/shared-resources.ts";
import { nodeStateText } from "../../../src/observed/stored-files.ts";
import { MACHINE, marker } from "../../support/plan/recorded.ts";

const awkward = fc.constantFrom("file:/a", "]", '\n    "resources": [', "\n    ]", '"');
const resource = fc.record({
  type: fc.constant("file"),
  id: awkward,
  removal: fc.option(fc.record({ resources: awkward })),
  origin: fc.constantFrom("added", "found"),
});

const texts = fc.array(fc.option(fc.array(resource, { maxLength: 2 })), { maxLength: 3 }).map((lists) => {
  const markers = lists.map((resources, index) =>
    marker({ unit: `role:r${index}`, proved: resources && { ...marker().proved, resources } }),
  );
  return nodeStateText({ v: 8, node: "web-01", machine_id: MACHINE, markers });
});

const plainly = (text: string) => nodeStateSchema.safeParse(parseJson(text)).data;

it("a state that rollcall wrote is read like plain JSON, and a second node shares its lists", async () => {
  await fc.assert(
    fc.property(texts, (text) => {
      const shared = new Map();
      const [first, second] = [text, text].map((one) => readStateWithSharedResources(one, shared));
      expect(first).toEqual(plainly(text));
      for (const [index, { proved }] of first.markers.entries())
        expect(second.markers[index].proved?.resources).toBe(proved?.resources);
    }),
  );
});

it("an edited state is either read like plain JSON or left to the plain reader", async () => {
  const edits = fc.constantFrom(
    () => [],
    (line) => [line, line],
    (line) => [line.trim()],
    (line) => [line, '    "resources": [],'],
    (line) => [line.replace("[", "[1")],
  );
  await fc.assert(
    fc.property(texts, fc.nat(), edits, (text, place, edit) => {
      const lines = text.split("\n");
      const edited = lines.flatMap((line, index) => (index === place % lines.length ? edit(line) : line)).join("\n");
      expect([null, plainly(edited)]).toContainEqual(readStateWithSharedResources(edited, new Map()));
    }),
    { numRuns: 500 },
  );
});
