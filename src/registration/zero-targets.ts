import { formatCommand } from "../model/next-step.ts";
import type { RegistrationGate, TargetFacts } from "./contract.ts";

export const zeroTargets: RegistrationGate<TargetFacts> = {
  name: "zero-targets",
  blocks: "Targets that exist and have no node.",
  overrideFlag: null,
  check({ selectors, targets }) {
    if (targets.length > 0 || selectors.some(({ problem }) => problem !== null)) return [];
    const written = selectors.map((selector) => selector.written).join(", ");
    const hint = `Name a node, or a selector that fits one. To give a node a label: ${formatCommand("node set", "NODE", "labels.KEY=VALUE")}.`;
    return [{ at: ["targets"], message: `no node fits ${written}`, hint }];
  },
};
