import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { explain } from "../../../src/commands/explain/explain.ts";
import { FILE_MEANINGS } from "../../../src/commands/explain/file-codes.ts";
import { GITHUB_MEANINGS } from "../../../src/commands/explain/github-codes.ts";
import { RESOURCE_MEANINGS } from "../../../src/commands/explain/resource-codes.ts";
import { RUN_MEANINGS } from "../../../src/commands/explain/run-codes.ts";
import { TEXT_MEANINGS } from "../../../src/commands/explain/text-codes.ts";
import { PLAIN } from "../../../src/render/text/colour.ts";

it("explains outcomes, failures and refusals, and finds what is meant", () => {
  expect(explain("locked-out").text(PLAIN)).toContain("No other node gets it");
  expect(explain("stale-generatoin")).toMatchObject({
    exitCode: 64,
    document: { error: { hint: expect.stringContaining("stale-generation") } },
  });
});

const source = readdirSync("src", { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith(".ts") && !path.startsWith("commands/explain/"))
  .map((path) => readFileSync(`src/${path}`, "utf8"))
  .join("\n");

it("explains every code that a message has, and why a resource differs", () => {
  const written = source.matchAll(/code: "([a-z][a-z0-9-]+)"|(?:error|problem)\(\s*"([a-z]+(?:-[a-z]+)+)"/g);
  // zod's own name for a rule of ours.
  const codes = [...written].map(([, one, other]) => one ?? other ?? "").filter((code) => code !== "custom");
  expect(codes.length).toBeGreaterThan(250);
  expect([...new Set([...codes, "crash-loop"])].filter((code) => explain(code).exitCode !== 0)).toEqual([]);
});

it("explains no code that does not exist any more", () => {
  const known = Object.keys({
    ...FILE_MEANINGS,
    ...RUN_MEANINGS,
    ...TEXT_MEANINGS,
    ...RESOURCE_MEANINGS,
    ...GITHUB_MEANINGS,
  });
  expect(known.filter((code) => !source.includes(`"${code}"`) && !source.includes(` ${code}: `))).toEqual([]);
});

it("explains a code that several resource types share for each of them", () => {
  expect(explain("missing").document.meaning).toMatch(/For [^:]*\bfile\b.*For user: there is no such account/);
});
