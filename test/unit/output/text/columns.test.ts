import { describe, expect, it } from "vitest";
import { alignColumns } from "../../../../src/output/text/columns.ts";

describe("columns", () => {
  it("separates cells by two spaces, without trailing whitespace", () => {
    const rows = [
      ["write", "file:/etc/a", "content"],
      ["start", "systemd_unit:b.service", ""],
    ];
    expect(alignColumns(rows, "  ")).toEqual([
      "  write  file:/etc/a             content",
      "  start  systemd_unit:b.service",
    ]);
  });

  it("does not widen other rows for one very long cell", () => {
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
