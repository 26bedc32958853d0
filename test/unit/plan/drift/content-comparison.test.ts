import { describe, expect, it } from "vitest";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { renderContentComparison } from "../../../../src/output/text/content-diff.ts";
import { compareContents } from "../../../../src/plan/drift/content-comparison.ts";
import { expectLinearGrowth } from "../../../support/linear-growth.ts";

type Side = string | Uint8Array | null;
const bytes = (side: Side) => (typeof side === "string" ? new TextEncoder().encode(side) : side);
const compare = (onNode: Side, declared: Side) =>
  compareContents({ path: "/etc/a", onNode: bytes(onNode), declared: bytes(declared), hidden: null });
const shown = (onNode: Side, declared: Side) => renderContentComparison(compare(onNode, declared), PLAIN);
const numbered = (count: number, word: string) => Array.from({ length: count }, (_, at) => `${word} ${at}\n`).join("");

describe("the content diff of a file", () => {
  it("is a unified diff from the node's content to the declared content", () => {
    expect(shown("a\nb\nc\nd\ne\nf\n", "a\nb\nc\nd\nE\nf\n")).toEqual([
      "│ --- /etc/a\ton the node",
      "│ +++ /etc/a\tdeclared",
      "│ @@ -2,5 +2,5 @@",
      "│  b",
      "│  c",
      "│  d",
      "│ -e",
      "│ +E",
      "│  f",
    ]);
  });

  it("uses /dev/null for a file that will be created or removed", () => {
    expect(shown(null, "a\n")).toEqual([
      "│ --- /dev/null\ton the node",
      "│ +++ /etc/a\tdeclared",
      "│ @@ -0,0 +1,1 @@",
      "│ +a",
    ]);
    expect(shown("a\n", null).slice(1)).toEqual(["│ +++ /dev/null\tdeclared", "│ @@ -1,1 +0,0 @@", "│ -a"]);
  });

  it("shows carriage returns and a missing final newline", () => {
    expect(shown("a\r\nb", "a\nb\n").slice(3)).toEqual([
      "│ -a\\r",
      "│ -b",
      "│ \\ No newline at end of file",
      "│ +a",
      "│ +b",
    ]);
  });

  it.each([
    ["NUL", "a\0b", "ab", "│ binary, 3 bytes → 2 bytes"],
    ["bytes that are no UTF-8", new Uint8Array([0xff, 0xfe]), "ab", "│ binary, 2 bytes → 2 bytes"],
    ["bytes declared, nothing there", null, new Uint8Array([0xc3]), "│ binary, nothing → 1 bytes"],
  ])("shows only the sizes for binary content: %s", (_what, before, after, line) =>
    expect(shown(before, after)).toEqual([line]),
  );

  it("shows only line counts, in linear time, when there are too many differences", () => {
    expect(shown(numbered(20_000, "old"), numbered(10_000, "new"))).toEqual([
      "│ too many differences to show, 20000 lines → 10000 lines",
    ]);
    expect(shown("\n".repeat(262_144), null)).toEqual(["│ too many differences to show, 262144 lines → 0 lines"]);
    expectLinearGrowth(20_000, (lines) => () => shown(numbered(lines, "old"), numbered(lines / 2, "new")));
  });

  it("is truncated in the terminal, but complete in JSON", () => {
    const lines = shown("", numbered(500, "new"));
    expect([lines.length, lines.at(-1)]).toEqual([401, "│ … 103 more lines; use --json to see all"]);
    const whole = compare("", numbered(500, "new"));
    expect(whole.status === "text" && whole.diff.split("\n").length).toBe(504);
  });

  const secret = "listen: 80\nDB_PASSWORD: hunter2!\n";
  it("hides the node's content when a line looks like a secret, but not the content from git", () => {
    const why = "its line 2 looks like a secret: its name contains PASSWORD";
    expect(shown(secret, "listen: 80\n")).toEqual([
      `│ --- /etc/a\ton the node, not shown: ${why}`,
      "│ +++ /etc/a\tdeclared",
      "│ @@ -0,0 +1,1 @@",
      "│ +listen: 80",
    ]);
    expect(shown(secret, null)).toEqual([`│ content not shown: ${why}`]);
    expect(shown("listen: 80\n", secret)).toContain("│ +DB_PASSWORD: hunter2!");
  });

  it("escapes terminal control characters, and cannot inject GitHub Actions commands", () => {
    const lines = shown("\u001b[2J\u202egone\n::set-env name=a::b\nx\tok\n", "::set-env name=a::b\n");
    expect(lines).toContain("│ -\\x1b[2J\\u202egone");
    expect(lines).toContain("│  ::set-env name=a::b");
    expect(lines).toContain("│ -x\tok");
    for (const line of lines) expect(line.trim()).toMatch(/^│/);
  });
});

it("a line that git has too is no secret, unless a new line follows it", () => {
  const declared = "password=hunter2hunter2\nport=1\n";
  expect(shown(`${declared}# hotfix\n`, declared)).toContain("│ -# hotfix");
  expect(shown("password=another-value\nport=1\n", declared).join()).not.toContain("another-value");
  expect(shown("password=hunter2hunter2\n  continued\n", declared).join()).not.toContain("continued");
});
