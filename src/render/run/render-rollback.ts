import { groupBy } from "../../kit/group-by.ts";
import { plural } from "../../kit/text.ts";
import type { Advice } from "../../model/next-step.ts";
import type { Paint } from "../text/colour.ts";
import { adviceText, nextSteps } from "../text/next-steps.ts";
import { formatNodeNames } from "../text/node-names.ts";
import { escapeUnprintable } from "../text/printable.ts";

interface Version {
  readonly version: number | null;
  readonly commit: string;
}

export interface RolledBackNode {
  readonly node: string;
  readonly from: Version;
  readonly to: Version;
  readonly state: "restored" | "failed" | "unreachable" | "waiting";
  readonly message: string;
  /** What this command changes on the node, such as `remove file:/etc/app.conf`. */
  readonly changes: readonly string[];
}

export interface RolledBackRole {
  readonly unit: string;
  readonly nodes: readonly RolledBackNode[];
  readonly stays: readonly string[];
  readonly irreversible: readonly string[];
  readonly isHolding: boolean;
}

export interface RollbackView {
  readonly roles: readonly RolledBackRole[];
  readonly isDryRun: boolean;
  /** The drain commands that a dry run would have run. */
  readonly drains: readonly { readonly on: string; readonly what: string }[];
  /** Why the run ended early, or null if it did not. */
  readonly stopped: string | null;
  readonly next: readonly Advice[];
}

/** Renders the plan or the result of `rollback`. Nodes with the same result share their lines. */
export function renderRollback({ roles, isDryRun, drains, stopped, next }: RollbackView, paint: Paint): string {
  const held = roles.flatMap(({ unit, isHolding }) => (isHolding ? unit : []));
  const hold = held.length === 0 ? [] : [`held until a merge corrects the release: ${held.join(", ")}`];
  const steps = new Set(next.map((advice) => adviceText(advice, paint)).filter(Boolean));
  const lines = [
    ...roles.flatMap((role) => roleLines(role, isDryRun, paint)),
    ...drains.map(({ on, what }) => `would run ${what} on ${on}`),
    ...(stopped === null ? [] : [paint.red(`the run ended early (${stopped}); the next one continues`)]),
    "",
    ...(isDryRun ? ["dry run: nothing was recorded or changed"] : hold),
    ...nextSteps([...steps], paint),
  ];
  return `${lines.join("\n")}\n`;
}

function roleLines({ unit, nodes, stays, irreversible }: RolledBackRole, isDryRun: boolean, paint: Paint): string[] {
  const restored = nodes.filter(({ state }) => state === "restored").length;
  const groups = groupBy(nodes, (node) => describeNode(node, paint));
  return [
    paint.bold(`${unit}: ${restored} of ${plural(nodes.length, "node")} ${isDryRun ? "would be " : ""}rolled back`),
    ...[...groups].map(([text, own]) => `  ${formatNodeNames(own.map(({ node }) => node))}: ${text}`),
    ...stays.map((text) => paint.yellow(`  stays: ${escapeUnprintable(text)}`)),
    ...irreversible.map((text) => paint.yellow(`  overridden: ${escapeUnprintable(text)}`)),
  ];
}

function describeNode({ from, to, state, message, changes }: RolledBackNode, paint: Paint): string {
  const name = ({ version, commit }: Version): string => `version ${version} (${commit.slice(0, 7)})`;
  if (state === "restored")
    return [
      `${name(from)} → ${name(to)}`,
      ...[...changes, message].filter(Boolean).map((change) => `    ${escapeUnprintable(change)}`),
    ].join("\n");
  const text = state === "waiting" ? `still runs ${name(from)}` : state;
  return paint.red([text, escapeUnprintable(message)].filter(Boolean).join(": "));
}
