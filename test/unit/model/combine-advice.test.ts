import { expect, it } from "vitest";
import { adviceForNodes } from "../../../src/model/combine-advice.ts";
import { formatAdvice } from "../../../src/model/next-step.ts";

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
