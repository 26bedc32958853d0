import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { explain } from "../../../../src/features/manual/codes/explain.ts";
import { FILE_CODE_EXPLANATIONS } from "../../../../src/features/manual/codes/file-codes.ts";
import { GITHUB_CODE_EXPLANATIONS } from "../../../../src/features/manual/codes/github-codes.ts";
import { RESOURCE_CODE_EXPLANATIONS } from "../../../../src/features/manual/codes/resource-codes.ts";
import { RUN_CODE_EXPLANATIONS } from "../../../../src/features/manual/codes/run-codes.ts";
import { TEXT_CODE_EXPLANATIONS } from "../../../../src/features/manual/codes/text-codes.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";

it("explain describes a known code, and suggests the closest one for a typo", () => {
  expect(explain("locked-out").text(PLAIN)).toContain("No other node gets it");
  expect(explain("stale-generatoin")).toMatchObject({
    exitCode: 64,
    document: { error: { hint: expect.stringContaining("stale-generation") } },
  });
});

const source = readdirSync("src", { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith(".ts") && !path.startsWith("features/manual/codes/"))
  .map((path) => readFileSync(`src/${path}`, "utf8"))
  .join("\n");

it("explain covers every error code and drift reason in the source", () => {
  const written = source.matchAll(/code: "([a-z][a-z0-9-]+)"|(?:error|problem)\(\s*"([a-z]+(?:-[a-z]+)+)"/g);
  // `custom` is zod's code for our own refinements.
  const codes = [...written].map(([, one, other]) => one ?? other ?? "").filter((code) => code !== "custom");
  expect(codes.length).toBeGreaterThan(250);
  expect([...new Set([...codes, "crash-loop"])].filter((code) => explain(code).exitCode !== 0)).toEqual([]);
});

it("explain lists no code that the source no longer uses", () => {
  const known = Object.keys({
    ...FILE_CODE_EXPLANATIONS,
    ...RUN_CODE_EXPLANATIONS,
    ...TEXT_CODE_EXPLANATIONS,
    ...RESOURCE_CODE_EXPLANATIONS,
    ...GITHUB_CODE_EXPLANATIONS,
  });
  expect(known.filter((code) => !source.includes(`"${code}"`) && !source.includes(` ${code}: `))).toEqual([]);
});

it("explain describes a shared code separately for each resource type", () => {
  expect(explain("missing").document.meaning).toMatch(/For [^:]*\bfile\b.*For user: there is no such account/);
});
