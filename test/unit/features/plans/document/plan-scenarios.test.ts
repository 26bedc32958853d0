import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { runPlan } from "../../../../../src/features/plans/plan.ts";
import { planDocumentOf } from "../../../../../src/features/plans/plan-document-of.ts";
import { type PlanDocument, planDocumentSchema } from "../../../../../src/model/document/plan-document.ts";
import { PLAIN } from "../../../../../src/output/text/colour.ts";
import { doorsOf, readScenario, type Scenario } from "../../../../support/features/plans/plan-scenario.ts";

const DIRECTORY = "test/fixtures/scenarios/plan";
const names = readdirSync(DIRECTORY).filter((name) => name.endsWith(".txt"));

function planRequest({ arguments: asked }: Scenario) {
  return { base: asked.includes("--base") ? "base" : null, scheduleMs: null };
}

describe("the plan scenarios", () => {
  it("exist, so that the golden tests are not vacuous", () => expect(names.length).toBeGreaterThan(4));

  it.each(names)("%s prints its golden output and a valid JSON document", async (name) => {
    const scenario = readScenario(readFileSync(`${DIRECTORY}/${name}`, "utf8"));
    const result = await runPlan(doorsOf(scenario), planRequest(scenario), {
      diff: scenario.arguments.includes("--diff"),
    });
    const told = `${result.text(PLAIN)}exit ${result.exitCode}\n`;
    const golden = `test/golden/plan/${name}`;
    if (process.env.ROLLCALL_ACCEPT === "1") writeFileSync(golden, told);
    expect(told).toBe(readFileSync(golden, "utf8"));
    expect(planDocumentSchema.parse(result.document)).toEqual(result.document);
  });

  it.each(names)("%s yields the same document whatever the order of the observed state", async (name) => {
    const scenario = readScenario(readFileSync(`${DIRECTORY}/${name}`, "utf8"));
    const turned = <Value>(map: ReadonlyMap<string, Value>) => new Map([...map].reverse());
    const { states, reports, heartbeats } = scenario.observedState;
    const observedState = {
      ...scenario.observedState,
      states: turned(states),
      reports: turned(reports),
      heartbeats: turned(heartbeats),
    };
    const bytes = async (told: Scenario): Promise<string> => {
      const answer = await planDocumentOf(doorsOf(told), planRequest(told));
      if ("refusal" in answer) throw new Error(answer.refusal.message);
      return JSON.stringify(answer.document satisfies PlanDocument);
    };
    expect(await bytes({ ...scenario, observedState })).toBe(await bytes(scenario));
  });
});
