import type { RegistrationGate, TargetFacts } from "./contract.ts";

export const unknownTarget: RegistrationGate<TargetFacts> = {
  name: "unknown-target",
  blocks: "A target that the roster does not know. Correct the name, or give the node an alias.",
  overrideFlag: null,
  check: ({ selectors }) =>
    selectors.flatMap(({ problem }, index) => (problem === null ? [] : { at: ["targets", index], ...problem })),
};
