import { describe, expect, it } from "vitest";
import { alignColumns } from "../../../../src/render/text/columns.ts";

describe("columns", () => {
  it("stand two spaces apart, and nothing follows the last one", () => {
    const rows = [
      ["write", "file:/etc/a", "content"],
      ["start", "systemd_unit:b.service", ""],
    ];
    expect(alignColumns(rows, "  ")).toEqual([
      "  write  file:/etc/a             content",
      "  start  systemd_unit:b.service",
    ]);
  });

  it("one very long cell does not push away what stands beside the others", () => {
    const long = `file:/srv/${"x".repeat(300)}`;
    const rows = [
      [long, "content"],
      ["file:/etc/a", "mode"],
    ];
    const [first, second] = alignColumns(rows);
    expect(first).toBe(`${long}  content`);
    expect(second?.length).toBeLessThan(80);
  });
});

it("colour codes take no room in a column", () => {
  const green = "\u001b[32mok\u001b[39m";
  expect(
    alignColumns([
      [green, "a"],
      ["failed", "b"],
    ]),
  ).toEqual([`${green}      a`, "failed  b"]);
});
