import type { RegistrationGate, TargetFacts } from "./contract.ts";

export const canaryNotATarget: RegistrationGate<TargetFacts> = {
  name: "canary-not-a-target",
  blocks: "A canary that is not one of the targets.",
  overrideFlag: null,
  check({ canary, targets }) {
    if (canary === null || targets.length === 0 || targets.some(({ name }) => name === canary)) return [];
    const names = targets.slice(0, 3).map(({ name }) => name);
    const hint = `Name one of the targets, such as ${names.join(", ")}.`;
    return [{ at: ["waves", "canary"], message: `the canary ${canary} is not a target of this parcel`, hint }];
  },
};
