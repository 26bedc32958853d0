import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { runPlan, runSimulation } from "../../../../src/features/plans/plan.ts";
import { planDocumentSchema } from "../../../../src/model/document/plan-document.ts";
import { textContent } from "../../../../src/model/text-content.ts";
import type { Lineage } from "../../../../src/ports/repository.ts";
import { doorsOf, readScenario } from "../../../support/features/plans/plan-scenario.ts";
import { COMMIT } from "../../../support/features/plans/proved-record.ts";

/** These scenarios were reconciled at generation 41 and changed afterwards, with and without incrementing it. */
const raised = readScenario(readFileSync("test/fixtures/scenarios/plan/content-and-restart.txt", "utf8"));
const text = readFileSync("test/fixtures/scenarios/plan/stale-generation.txt", "utf8");
const unversioned = readScenario(text);
const forgotten = readScenario(text.replace(/(--- head.*version: )7/s, "$18"));

const BEFORE = textContent("version: 3\ngeneration: 41\n");
const NEWER: Lineage = { shallow: false, descends: true, same: false, newest: null, recordedFleetFile: BEFORE };
const WISH = { base: null, scheduleMs: null };
const VIEW = { diff: false };

function ports(
  scenario: typeof raised,
  lineage: Partial<Lineage>,
  over: { merged?: boolean; dirty?: string[]; behind?: string } = {},
) {
  const plain = doorsOf(scenario);
  const asked: string[] = [];
  const repository = {
    ...plain.repository,
    status: async () => ({ ...(await plain.repository.status()), merged: true, ...over }),
    lineage: async (_head: string, recorded: string | null) => {
      asked.push(String(recorded));
      return { ...NEWER, ...lineage };
    },
  };
  return { doors: { ...plain, repository }, asked };
}

async function planned(...given: Parameters<typeof ports>) {
  const { exitCode, document } = await runPlan(ports(...given).doors, WISH, VIEW);
  const { blocks, warnings } = planDocumentSchema.parse(document);
  return { exitCode, blocks, warnings: warnings.map(({ code }) => code) };
}

describe("plan on a merged commit", () => {
  it("exits 2 when the generation was not incremented, and prints the fix", async () => {
    expect(await planned(forgotten, {})).toEqual({
      exitCode: 2,
      warnings: [],
      blocks: [
        {
          code: "stale-generation",
          message: "generation 41 is not above 41, the last reconciled generation",
          hint: "Run: rollcall generation bump --generation 41",
          file: "roster/fleet.yaml",
          line: null,
        },
      ],
    });
    const { doors: same, asked } = ports(forgotten, {});
    expect((await runSimulation(same, WISH, "")).exitCode).toBe(2);
    expect(asked).toEqual([COMMIT]);
  });

  it.each([
    ["has a number of its own", raised, {}, {}],
    ["is what was reconciled", forgotten, { same: true }, {}],
    ["is older than what was reconciled", forgotten, { descends: false }, { behind: "c" }],
    ["is not merged yet", forgotten, {}, { merged: false }],
    ["is not committed yet", forgotten, {}, { dirty: ["roster/fleet.yaml"] }],
  ] as const)("is not blocked by the generation check when the commit %s", async (_what, scenario, lineage, over) => {
    const { dirty, ...rest } = { dirty: [], ...over };
    expect(await planned(scenario, lineage, { ...rest, dirty: [...dirty] })).toMatchObject({ exitCode: 0, blocks: [] });
  });

  it("is blocked when a role changed without a new version", async () => {
    const blocks = [{ code: "role-version", hint: `Run: rollcall generation bump --base ${COMMIT.slice(0, 12)}` }];
    for (const over of [{}, { merged: false }, { merged: false, dirty: ["host-roles/edge.yaml"] }])
      expect(await planned(unversioned, { recordedFleetFile: undefined }, over)).toMatchObject({ exitCode: 2, blocks });
  });

  it("is blocked when main does not descend from the last reconciled commit", async () => {
    const { exitCode, blocks } = await planned(raised, { descends: false });
    expect({ exitCode, codes: blocks.map(({ code }) => code) }).toEqual({ exitCode: 2, codes: ["not-descending"] });
  });

  it("only warns when a shallow clone lacks the history for the generation check", async () => {
    const expected = { exitCode: 0, blocks: [], warnings: ["shallow-clone"] };
    expect(await planned(forgotten, { shallow: true, descends: false })).toEqual(expected);
  });

  it("with --base, compares the generation with that base instead of the last applied commit", async () => {
    const { doors: all, asked } = ports(raised, {});
    expect((await runPlan(all, { base: "base", scheduleMs: null }, VIEW)).exitCode).toBe(0);
    expect(asked).toEqual([]);
  });
});
