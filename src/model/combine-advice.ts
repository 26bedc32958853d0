import {
  type Advice,
  adviceOf,
  formatAdvice,
  formatStep,
  type Hint,
  leadOf,
  type NextStep,
  RECONCILE,
} from "./next-step.ts";

/** The most nodes that one command names. */
export const MAX_NAMED_NODES = 8;

/** Joins alternatives, and keeps the first of equal steps. */
export function joinAdvice(...parts: readonly Advice[]): Advice {
  return adviceOf([...new Map(parts.flat().map((step) => [formatStep(step), step])).values()]);
}

/** Returns the first advice that has a step. */
export function firstAdvice(...parts: readonly Advice[]): Advice {
  return adviceOf(parts.find((advice) => advice.length > 0) ?? []);
}

export function isSameAdvice(one: Advice, other: Advice): boolean {
  return formatAdvice(one) === formatAdvice(other);
}

/** Returns whether the advice is only to start a run, which the next scheduled one does too. */
export function isLeftToNextRun(advice: Advice): boolean {
  return isSameAdvice(advice, [RECONCILE]);
}

/** Returns whether the best step begins with one of these commands, and with no instruction. */
export function startsWithCommand([first]: Advice, ...commands: readonly NextStep["do"][]): boolean {
  return first !== undefined && leadOf(first) === "" && commands.includes(first.do);
}

/** Puts words before the first step. */
export function withLead(lead: string, hint: Hint): Advice {
  return adviceOf(hint).map((step, index) => (index === 0 ? { ...step, before: lead + (step.before ?? "") } : step));
}

export function afterRepairOf(node: string, advice: Advice): Advice {
  return adviceOf(advice).map((step, index) => (index === 0 ? { ...step, repair: node } : step));
}

/** Puts words after the last step. */
export function withTrail(hint: Hint, trail: string): Advice {
  return adviceOf(hint).map((step, index, { length }) =>
    index === length - 1 ? { ...step, after: (step.after ?? "") + trail } : step,
  );
}

/**
 * Extends the advice for one node to others that need the same. A command that takes one node keeps its own, and one
 * that would name too many selects the unit instead.
 */
export function adviceForNodes(advice: Advice, nodes: readonly string[], unit: string): Advice {
  return advice.map((step) => {
    if (!("nodes" in step) || step.repair !== undefined) return step;
    if (step.nodes?.length !== 1 || !nodes.includes(step.nodes[0] ?? "")) return step;
    return nodes.length <= MAX_NAMED_NODES ? { ...step, nodes } : { ...step, unit: step.unit ?? unit, nodes: [] };
  });
}

/** Returns a key that is equal for advice that differs only in the node to which it belongs. */
export function adviceKey(advice: Advice, node: string): string {
  return JSON.stringify(advice, (_key, value) => (value === node ? null : value));
}
