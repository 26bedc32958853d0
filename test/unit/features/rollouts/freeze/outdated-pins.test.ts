import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import type { ActionSource } from "../../../../../src/features/github/workflows/templates/parts.ts";
import { workflowTexts } from "../../../../../src/features/github/workflows/templates/workflow-files.ts";
import { describeOutdatedPins } from "../../../../../src/features/rollouts/freeze/outdated-pins.ts";
import type { WorkflowFile } from "../../../../../src/model/github/workflow-file.ts";

function workflows(controller: ActionSource): readonly WorkflowFile[] {
  const texts = workflowTexts({ controller, secrets: [], signer: null, shardSize: null });
  return [...texts].map(([file, text]) => ({ file, text }));
}

const pinned = (version: string): readonly WorkflowFile[] =>
  workflows({ kind: "released", action: `acme/rollcall@${"a".repeat(40)}`, version });

it("names each workflow that pins a build from before freezes", () => {
  const warning = describeOutdatedPins(pinned("0.3.0"));
  for (const { file } of pinned("0.3.0")) expect(warning).toContain(`${file} (0.3.0)`);
});

it("finds a pin in an edited step, and does not trust one without a version", () => {
  const step = `      - uses: acme/rollcall@${"a".repeat(40)}\n        env:\n          A: b\n        with:\n          command: audit\n`;
  expect(describeOutdatedPins([{ file: "own.yml", text: step }])).toContain("own.yml (unknown version)");
});

it("accepts the workflows of this build, of later ones, and those that build the action", () => {
  const { version } = JSON.parse(readFileSync("package.json", "utf8"));
  const accepted = [pinned(version), pinned("0.10.0"), workflows({ kind: "built" }), []];
  expect(accepted.map(describeOutdatedPins)).toEqual([null, null, null, null]);
});
