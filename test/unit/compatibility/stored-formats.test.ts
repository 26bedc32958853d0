import { describe, expect, it } from "vitest";
import { NEWEST_FORMAT } from "../../../src/model/observed/newest-format.ts";
import { formatNeededBy, RELEASED_FORMATS } from "../../../src/model/observed/stored-format.ts";
import { CURRENT, namesIn, unreleasedNames } from "../../compatibility/stored-names.ts";

describe("stored formats", () => {
  const current = namesIn(CURRENT);

  it.each(RELEASED_FORMATS.map((_, index) => index + 1))(
    "every key and value of format %i can still be read",
    (format) => {
      const released = namesIn(RELEASED_FORMATS[format - 1]);
      expect(released.length).toBeGreaterThan(300);
      expect(released.filter((name) => !current.includes(name))).toEqual([]);
    },
  );

  it("NEWEST_FORMAT exceeds the last released format exactly when a key or value was added since", () => {
    const added = unreleasedNames();
    expect(NEWEST_FORMAT, `run npm run schemas; added: ${added.join(", ")}`).toBe(
      RELEASED_FORMATS.length + Math.min(added.length, 1),
    );
  });

  it.each([
    ["file", 1],
    ["link", 2],
    ["ansible_role", 3],
    ["compose", 4],
    ["assert", 5],
    ["backup", 7],
  ])("a managed resource of type %s is written in format %i", (type, format) => {
    expect(formatNeededBy("owned", { role: "web", type, id: "/a", removal: null, on_release: "keep" })).toBe(format);
  });
});
