import { expect, it } from "vitest";
import { adviceForNodes } from "../../../src/model/combine-advice.ts";
import { formatAdvice } from "../../../src/model/next-step.ts";
import { markdownAdvice } from "../../../src/output/markdown/comment-advice.ts";
import { riskyAdvice } from "../../invariants/laws/advice.ts";

const MANY = ["a", "b", "c", "d", "e", "f", "g", "h", "i"];

it.each([
  [{ do: "apply", nodes: ["a"] }, ["a", "b"], "rollcall apply a b"],
  [{ do: "show-node", node: "a" }, ["a", "b"], "rollcall node show a"],
  [{ do: "audit", nodes: ["gate"] }, ["a", "b"], "rollcall audit gate"],
  [{ do: "apply", nodes: ["a"], repair: "a" }, ["a", "b"], "repair a, then rollcall apply a"],
  [{ do: "apply", nodes: ["a"] }, MANY, "rollcall apply --unit role:x"],
  [{ do: "retry", unit: "role:x", nodes: ["a"] }, MANY, "rollcall rollout retry role:x"],
])("the step %j for the nodes %j is %s", (step, nodes, text) => {
  expect(formatAdvice(adviceForNodes([step], nodes, "role:x"))).toBe(text);
});

it("a step that undoes or discards something follows those that do not, in every form", () => {
  const advice = [
    { do: "revert", unit: "role:web", effect: "undoes #5" },
    { do: "apply", nodes: ["n1"], discards: true, effect: "overwrites the edit" },
    { do: "retry", unit: "role:web" },
  ];
  expect(formatAdvice(advice)).toBe(
    "rollcall rollout retry role:web, or rollcall revert role:web (undoes #5), or rollcall apply n1 (overwrites the edit)",
  );
  expect(markdownAdvice(advice)).toMatch(/retry.*revert.*apply/);
  expect(riskyAdvice(formatAdvice(advice))).toEqual([]);
  expect(riskyAdvice("rollcall revert role:web (undoes #5), or rollcall reconcile")).toHaveLength(1);
  expect(riskyAdvice("rollcall revert role:web")).toHaveLength(1);
});
