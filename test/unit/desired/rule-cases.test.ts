import { readdirSync, readFileSync } from "node:fs";
import { describe, it } from "vitest";
import { parse } from "yaml";
import { z } from "zod";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { FLEET, textFiles } from "../../support/desired/text-files.ts";
import { expectedDiagnostic, expectLoaded } from "./expected.ts";

// Each case in test/fixtures/cases/desired/*.yaml lists a fleet's files and the exact diagnostics that they produce.
// `fine: true` means that there are none. A new case needs no code.
const caseSchema = z.strictObject({
  name: z.string(),
  /** File contents by path. A default fleet.yaml is added. */
  files: z.record(z.string(), z.string()),
  diagnostics: z.array(expectedDiagnostic.extend({ file: z.string() })).default([]),
  values: z.record(z.string(), z.unknown()).default({}),
  fine: z.literal(true).optional(),
});

const directory = new URL("../../fixtures/cases/desired/", import.meta.url);
const suites = readdirSync(directory).map((name) => ({
  name,
  cases: z.array(caseSchema).parse(parse(readFileSync(new URL(name, directory), "utf8"))),
}));

describe.each(suites)("validation across files ($name)", ({ cases }) => {
  it.each(cases)("gives exactly the expected diagnostics: $name", ({ files, diagnostics, values, fine }) => {
    if ((diagnostics.length === 0) !== (fine === true)) throw new Error("a case is fine or has diagnostics");
    const paths = { "roster/fleet.yaml": FLEET, ...files };
    expectLoaded(loadDesired(textFiles(paths)), diagnostics, values, "");
  });
});
