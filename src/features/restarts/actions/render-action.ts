import { plural } from "../../../kit/text.ts";
import type { Advice } from "../../../model/next-step.ts";
import { type ActionName, OPERATOR_ACTIONS } from "../../../model/operator-action.ts";
import { unitOfOwner } from "../../../model/unit.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { fitText } from "../../../output/text/fit-lines.ts";
import { adviceText, nextSteps } from "../../../output/text/next-steps.ts";
import { formatNodeNames } from "../../../output/text/node-names.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { type ActionNodeSummary, type ActionSummary, isNodeDone } from "./action-summary.ts";

export interface ActionView extends ActionSummary {
  /** Why the run ended early, or null if it did not. */
  readonly stopped: string | null;
  /** The commands to run next, in order. */
  readonly next: readonly Advice[];
}

/** Renders the plan or the result of an operator's action. Nodes with the same result share a line. */
export function renderAction(view: ActionView, paint: Paint): string {
  const { action, role, nodes, waves, leftOut, continues, detail, stopped, isDryRun } = view;
  const done = `${nodes.filter(isNodeDone).length} of ${plural(nodes.length, "node")} ${OPERATOR_ACTIONS[action].done}`;
  const isShown = nodes.some(({ node, message }) => message !== "" && view.quotedNodes?.includes(node));

  const isSingle = paint.isBrief === true && action === "backup" && nodes.length === 1;

  const details = [
    ...(continues === null
      ? []
      : [
          paint.dim(
            `  continues the request of ${escapeUnprintable(continues.by)} from ${continues.at.slice(0, 16).replace("T", " ")} UTC`,
          ),
        ]),
    ...(isSingle ? [] : waves).map((wave, index) => `  wave ${index + 1}: ${formatNodeNames(wave)}`),
    ...groupedLines(nodes, (node) => describeNode(node, action, isDryRun, paint)),
    ...groupedLines(leftOut, ({ reason }) => paint.yellow(`left out: ${reason}`)),
    ...(detail === "" || isShown ? [] : [paint.yellow(`  ${escapeUnprintable(detail)}`)]),
    ...(stopped === null ? [] : [paint.red(escapeUnprintable(stopped))]),
  ];
  const heading = paint.bold(role === null ? action : `${action} ${unitOfOwner(role)}`);
  const lines = [
    ...(isSingle ? details.map((line) => line.trimStart()) : [heading, ...details, ""]),
    ...(isDryRun ? ["dry run: no node was contacted"] : isSingle ? [] : [done]),
    ...nextSteps(
      view.next.map((advice) => adviceText(advice, paint)),
      paint,
    ),
  ];
  return fitText(lines, paint);
}

function groupedLines<Item extends { readonly node: string }>(
  items: readonly Item[],
  describe: (item: Item) => string,
): readonly string[] {
  return [...Map.groupBy(items, describe)].map(
    ([text, own]) => `  ${formatNodeNames(own.map(({ node }) => node))}: ${text}`,
  );
}

function describeNode(node: ActionNodeSummary, action: ActionName, isDryRun: boolean, paint: Paint): string {
  const { state, outcome, message, stops, drains, isDrained } = node;
  const { done } = OPERATOR_ACTIONS[action];
  const what = stops.length === 0 ? "" : ` ${stops.join(", ")}`;
  if (isDryRun && !isNodeDone(node))
    return `would ${OPERATOR_ACTIONS[action].verb}${what}${drains.length === 0 ? "" : `, drained for ${drains.map(unitOfOwner).join(", ")}`}`;

  const out = isDrained ? "; it stays out of service until a run finds it healthy" : "";
  switch (state) {
    case "done":
      // The message of a backup names the targets that it has left out.
      if (paint.isBrief && action === "backup" && message !== "")
        return `${escapeUnprintable(message)}; all other data is ${paint.green(done)}${out}`;
      return `${paint.green(done)}${what}${message === "" ? "" : `; ${escapeUnprintable(message)}`}${out}`;
    case "done-earlier":
      return `already ${done}, and not again${out}`;
    case "not-started":
      return `not started${out}`;
    case "failed":
      return `${paint.red("failed")}: ${escapeUnprintable(message)}${out}`;
    case "unreachable":
      return `${paint.yellow(outcome ?? state)}: ${escapeUnprintable(message)}${out}`;
  }
}
