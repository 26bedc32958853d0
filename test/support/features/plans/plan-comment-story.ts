import { readFileSync, writeFileSync } from "node:fs";
import { expect } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import type { PlanCommentContext } from "../../../../src/features/plans/comment/frame.ts";
import { type PlanPorts, planDocumentOf } from "../../../../src/features/plans/plan-document-of.ts";
import type { PlanDocument } from "../../../../src/model/document/plan-document.ts";
import { segmentPath } from "../../../../src/model/observed/observed-layout.ts";
import type { RolloutEventBody } from "../../../../src/model/observed/rollout-event.ts";
import { textFiles } from "../../desired/text-files.ts";
import { logOf } from "../../plan/rollout/rollout-log.ts";
import { doorsOf, observedFiles, readScenario, type Scenario } from "./plan-scenario.ts";
import { COMMIT, provedRecord } from "./proved-record.ts";

export const FRAME: PlanCommentContext = {
  mark: {
    base: COMMIT,
    head: "e".repeat(40),
    merge: "d".repeat(40),
    observed: COMMIT,
    digest: "0".repeat(64),
  },
  run: "https://github.com/acme/fleet/actions/runs/17",
  files: `https://github.com/acme/fleet/blob/${"e".repeat(40)}`,
  notes: [],
  previous: { kind: "first" },
};

/**
 * Compares with a golden file. `ROLLCALL_ACCEPT=1` rewrites the file, which must be reviewed before it is committed.
 */
export function expectGolden(name: string, text: string): void {
  const golden = `test/golden/plan-comment/${name}.md`;
  if (process.env.ROLLCALL_ACCEPT === "1") writeFileSync(golden, text);
  expect(text).toBe(readFileSync(golden, "utf8"));
}

/** Loads a scenario such as `plan/first-plan` from test/fixtures/scenarios. */
export function storyOf(name: string): Scenario {
  return readScenario(readFileSync(`test/fixtures/scenarios/${name}.txt`, "utf8"));
}

export async function documentOf(story: Scenario, events: readonly RolloutEventBody[] = []): Promise<PlanDocument> {
  const base = story.arguments.includes("--base") ? "base" : null;
  const answer = await planDocumentOf(withEvents(doorsOf(story), story, events), { base, scheduleMs: 3_600_000 });
  if ("refusal" in answer) throw new Error(answer.refusal.message);
  return answer.document;
}

/** Adds a rollout log for the head's version of the unit to observed state. */
function withEvents(
  ports: PlanPorts,
  { head, observedState }: Scenario,
  events: readonly RolloutEventBody[],
): PlanPorts {
  const created = events.find((event) => event.event === "created");
  if (created === undefined) return ports;
  const digest = loadDesired(head).state?.roles.get(created.unit.slice("role:".length))?.digest ?? "";
  const { observed, live } = observedFiles(observedState);
  const path = segmentPath(created.unit, digest, "run-1");
  const own = events.map((event) => (event === created ? { ...event, digest } : event));
  const text = logOf(own)
    .map((event) => `${JSON.stringify(event)}\n`)
    .join("");
  const told = {
    ...observed,
    paths: [...observed.paths, path].sort(),
    read: (asked: string) => (asked === path ? text : observed.read(asked)),
  };
  return { ...ports, store: () => ({ read: async () => ({ observed: told, live }) }) };
}

/**
 * Builds `count` nodes of three classes. One role changes on all of them, another on some, and a third is emptied on a
 * few.
 */
export function largeStory(count: number): Scenario {
  const files: Record<string, string> = { "roster/fleet.yaml": "version: 3\ngeneration: 41\n" };
  for (let index = 0; index < count; index++) {
    const name = `node-${String(index).padStart(4, "0")}`;
    const type = ["headless-server", "workstation", "kiosk"][index % 3];
    const roles = ["base", ...(index % 4 === 0 ? ["web"] : []), ...(index % 50 === 0 ? ["old"] : [])];
    const own = index % 7 === 0 ? `vars: { site: "site-${index}" }\n` : 'vars: { site: "main" }\n';
    files[`roster/nodes/${name}.yaml`] =
      `name: ${name}\nclass: ${type}\naddress: ${name}.example.org\nroles: [${roles.join(", ")}]\n${own}`;
  }
  const role = (name: string, version: number, word: string, more = "") => `role: ${name}
version: ${version}
description: The role ${name}.
${more}resources:
  - type: file
    path: /etc/${name}.conf
    template: true
    content: |
${Array.from({ length: 60 }, (_, line) => `      line ${line} of {{ node.vars.site }}: ${word}`).join("\n")}
`;
  const base = {
    ...files,
    "host-roles/base.yaml": role("base", 1, "before"),
    "host-roles/web.yaml": role("web", 1, "before"),
    "host-roles/old.yaml": role("old", 1, "before", "on_release: remove\n"),
  };
  const head = {
    ...base,
    "roster/fleet.yaml": "version: 3\ngeneration: 42\n",
    "host-roles/base.yaml": role("base", 2, "after"),
    "host-roles/web.yaml": role("web", 2, "after"),
    "host-roles/old.yaml": `role: old\nversion: 2\ndescription: The role old.\non_release: remove\nresources: []\n`,
  };
  const { state, diagnostics } = loadDesired(textFiles(base));
  if (state === null) throw new Error(JSON.stringify(diagnostics[0]));
  return {
    now: new Date("2026-11-30T10:00:00Z"),
    arguments: ["--base"],
    base: textFiles(base),
    head: textFiles(head),
    observedState: provedRecord(state),
  };
}
