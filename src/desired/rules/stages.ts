import { type Diagnostic, ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { resolveNodeSelector } from "../parcels/targets.ts";
import { stageOf } from "../stage-of.ts";
import { diagnosticAtEntry, nodesByRole, type ValidationRule } from "./rule.ts";

/** Validates the stages. Each must have a node, because an empty stage would let changes through untested. */
export const checkStageMembers: ValidationRule = ({ fleet, nodes, names }) => {
  if (fleet === null || nodes.length < names.nodes.size) return [];

  const { stages } = fleet.value;
  const used = new Set(stages.length === 0 ? [] : nodes.map(({ value }) => stageOf(value, stages, names.roles)));
  return stages.flatMap(({ name, match }, index) => {
    const problem = (message: string, hint: string): Diagnostic =>
      diagnosticAtEntry(fleet, ["stages", index], { code: "invalid-stage", message, hint });
    if (stages.findIndex((other) => other.name === name) < index)
      return problem(`there are two stages named ${name}`, "Rename one.");
    if (match.length === 0 && index < stages.length - 1)
      return problem(`the stage ${name} has no match`, "Only the last stage takes the remaining nodes.");
    return used.has(index) ? [] : problem(`the stage ${name} has no node`, "Correct its match:, or remove the stage.");
  });
};

export const checkDrainSelectors: ValidationRule = (draft) =>
  draft.roles.flatMap((role) => {
    const drained = (role.value.drain?.only ?? []).map((selector) => resolveNodeSelector(selector, draft).problem);
    const [unknown] = drained.filter((problem) => problem !== null);
    // A mistyped selector would silently end all drains.
    if (unknown) return diagnosticAtEntry(role, ["drain", "only"], { code: "unknown-target", ...unknown });

    const resolved = (role.value.drain?.on ?? []).map((selector) => resolveNodeSelector(selector, draft));
    const problem = resolved.find((entry) => entry.problem !== null)?.problem;
    if (problem) return diagnosticAtEntry(role, ["drain", "on"], { code: "unknown-target", ...problem });

    const hasHost = resolved[0]?.fits.some((node) => resolved.every(({ fits }) => fits.includes(node))) ?? true;
    if (hasHost || !nodesByRole(draft).has(role.stem)) return [];

    return diagnosticAtEntry(role, ["drain", "on"], {
      code: "unknown-target",
      ...ERROR_IF_NEW,
      message: "no node fits all of these selectors, so nothing is drained",
      hint: "Correct the selectors, or remove `drain`.",
    });
  });
