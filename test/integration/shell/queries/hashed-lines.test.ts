import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { parseHashedLines, renderHashedLines } from "../../../../src/shell/queries/hashed-lines.ts";

it("secret lines in a file with a BOM and CRLF are matched by hash, without leaving the node", () => {
  const directory = mkdtempSync(join(tmpdir(), "rollcall-lines-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "app.ini");
  writeFileSync(path, "\ufeffa=hunter1\r\nb=hunter2\r\n");
  const queries = [{ path, expected: ["a=hunter1", "b=hunter2"], prefixes: ["a=", "b="] }];
  const sent = execFileSync("sh", ["-c", renderHashedLines(queries)], { encoding: "latin1" });
  expect(sent).not.toContain("hunter");
  expect(parseHashedLines(sent, queries)).toEqual([[path, new TextEncoder().encode("a=hunter1\nb=hunter2\n")]]);
});
