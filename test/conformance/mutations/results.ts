import { readFileSync, writeFileSync } from "node:fs";
import { parse, stringify } from "yaml";

export interface MutationResult {
  readonly outcome: "caught" | "survived" | "not run";
  /** The test that failed, or why nothing was run. */
  readonly detail: string;
}

const FILE = "test/conformance/mutations/results.yaml";

/** The latest result for each row id. */
export function readResults(): Readonly<Record<string, MutationResult>> {
  return parse(readFileSync(FILE, "utf8")) ?? {};
}

export function saveResult(id: string, result: MutationResult): void {
  const text = stringify({ ...readResults(), [id]: result }, { lineWidth: 0, sortMapEntries: true });
  writeFileSync(FILE, `# Written by \`npm run test:mutations\`.\n${text}`);
}
