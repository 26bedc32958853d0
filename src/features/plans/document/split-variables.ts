import { abbreviateList } from "../../../kit/text.ts";
import type { PlanCause, PlanFinding, PlannedItem, PlannedUnit } from "../../../model/document/plan-document.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { linesWithSign } from "./diff-lines.ts";

/** Warns of variables whose new value reaches two roles on different nodes, such as a port and its load balancer. */
export function splitVariableWarnings(causes: readonly PlanCause[], units: readonly PlannedUnit[]): PlanFinding[] {
  if (units.length < 2) return [];

  return causes.flatMap((cause) => {
    const reached = units.flatMap(({ unit, groups }) => {
      const nodes = groups
        .filter(({ items }) => items.some((item) => replaces(item, cause)))
        .flatMap((own) => own.nodes);
      return nodes.length === 0 ? [] : { unit, nodes: nodes.toSorted() };
    });
    if (new Set(reached.map(({ nodes }) => nodes.join())).size < 2) return [];

    const places = reached.map(({ unit, nodes }) => `${unit} on ${abbreviateList(nodes)}`);
    return {
      code: "split-variable",
      message: `${cause.name} changes ${abbreviateList(places, 3, " and ")} one after the other; if they must agree on it, requests fail in between, even with a drain`,
      hint: `Three merges avoid the gap: accept both values, switch the client, and drop the old value. See ${formatCommand("manual", "witnesses")}`,
      file: null,
      line: null,
    };
  });
}

function replaces({ content }: PlannedItem, { kind, from, to }: PlanCause): boolean {
  if (kind !== "variable" || !from || !to || content?.status !== "text") return false;
  const has = (sign: "-" | "+", value: string): boolean =>
    linesWithSign(content.diff, sign).some((line) => line.includes(value));
  return has("-", from) && has("+", to);
}
