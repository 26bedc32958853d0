import { formatTimestamp } from "../../kit/format-timestamp.ts";
import { plural } from "../../kit/text.ts";
import { type Snapshot, shortSnapshotId } from "../../model/data/snapshot.ts";
import { describeSwap, type SwapResult } from "../../model/data/swap-result.ts";
import { type Advice, formatStep, type NextStep } from "../../model/next-step.ts";
import type { RoleChange } from "../../model/observed/rollback-events.ts";
import type { Paint } from "../../output/text/colour.ts";
import { adviceText, nextSteps } from "../../output/text/next-steps.ts";
import { formatNodeNames } from "../../output/text/node-names.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import { nameChanges } from "../../plan/rollback/role-rollback.ts";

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
  readonly undoes: readonly RoleChange[];
  readonly stays: readonly string[];
  readonly irreversible: readonly string[];
  /** Says what holds the role, or is null if main has already reverted the release. */
  readonly hold: string | null;
}

/** The data of a stack on one node that goes back with its role. */
export interface ReturnedData {
  readonly node: string;
  readonly name: string;
  readonly snapshot: Snapshot;
  readonly isDone: boolean;
  /** The snapshot of what was discarded, and the command that brings it back. */
  readonly replaced: string | null;
  readonly undo: NextStep | null;
  readonly isUnknown: boolean;
  readonly swap: SwapResult;
  /** What the restore has noted, such as the secrets that have changed since the snapshot. */
  readonly notes: readonly string[];
  readonly finish: NextStep;
}

export interface RollbackView {
  readonly roles: readonly RolledBackRole[];
  readonly data: readonly ReturnedData[];
  readonly isDryRun: boolean;
  /** Whether every node had returned before the request. */
  readonly isUnchanged: boolean;
  /** The drain commands that a dry run would have run. */
  readonly drains: readonly { readonly on: string; readonly what: string }[];
  /** Why the run ended early, or null if it did not. */
  readonly stopped: string | null;
  readonly next: readonly Advice[];
}

/** Renders the plan or the result of `rollback`. Nodes with the same result share their lines. */
export function renderRollback(
  { roles, data, isDryRun, isUnchanged, drains, stopped, next }: RollbackView,
  paint: Paint,
): string {
  const holds = new Set(roles.flatMap((role) => role.hold ?? []));
  const hold = [...holds].map((text) => `${escapeUnprintable(text)}. Merge its revert or a correction.`);
  const steps = new Set(next.map((advice) => adviceText(advice, paint)).filter(Boolean));
  const lines = [
    ...(isUnchanged ? [paint.yellow("Nothing changed: every node had already returned.")] : []),
    ...roles.flatMap((role) => roleLines(role, isDryRun, paint)),
    ...data.flatMap((data) => dataLines(data, isDryRun, paint)),
    ...drains.map(({ on, what }) => `would run ${what} on ${on}`),
    ...(stopped === null ? [] : [paint.red(`the run ended early (${stopped}); the next one continues`)]),
    "",
    ...(isDryRun ? ["dry run: nothing was recorded or changed"] : hold),
    ...nextSteps([...steps], paint),
  ];
  return `${lines.join("\n")}\n`;
}

function roleLines(
  { unit, nodes, undoes, stays, irreversible }: RolledBackRole,
  isDryRun: boolean,
  paint: Paint,
): string[] {
  const restored = nodes.filter(({ state }) => state === "restored").length;
  const groups = Map.groupBy(nodes, (node) => describeNode(node, paint));
  return [
    paint.bold(`${unit}: ${restored} of ${plural(nodes.length, "node")} ${isDryRun ? "would be " : ""}rolled back`),
    ...[...groups].map(([text, own]) => `  ${formatNodeNames(own.map(({ node }) => node))}: ${text}`),
    `  undoes: ${nameChanges(undoes)}`,
    ...stays.map((text) => paint.yellow(`  stays: ${escapeUnprintable(text)}`)),
    ...irreversible.map((text) => paint.yellow(`  overridden: ${escapeUnprintable(text)}`)),
  ];
}

function dataLines(
  { node, name, snapshot, isDone, isUnknown, undo, swap, notes }: ReturnedData,
  isDryRun: boolean,
  paint: Paint,
): string[] {
  const discarded = `what was written since ${formatTimestamp(snapshot.at)}`;
  const source = `snapshot ${shortSnapshotId(snapshot.id)}`;
  if (isDryRun)
    return [paint.yellow(`  ${name} on ${node} would get ${source}: ${discarded} would be saved, and then discarded`)];

  const unfinished = isUnknown
    ? paint.yellow(`may be back at ${source}; the result is not known yet`)
    : paint.red(`is not back at ${source}`);
  return [
    `  ${name} on ${node} ${isDone ? `is back at ${source}, without ${discarded}` : unfinished}`,
    ...[...describeSwap(swap), ...notes].map((sentence) => `    ${escapeUnprintable(sentence)}`),
    ...(undo === null ? [] : [`  to bring those writes back: ${formatStep(undo)}`]),
  ];
}

function describeNode({ from, to, state, message, changes }: RolledBackNode, paint: Paint): string {
  const name = ({ version, commit }: Version): string =>
    from.version === to.version ? `commit ${commit.slice(0, 7)}` : `version ${version} (${commit.slice(0, 7)})`;
  if (state === "restored")
    return [
      `${name(from)} → ${name(to)}`,
      ...[...changes, message].filter(Boolean).map((change) => `    ${escapeUnprintable(change)}`),
    ].join("\n");
  const text = state === "waiting" ? `still runs ${name(from)}` : state;
  return paint.red([text, escapeUnprintable(message)].filter(Boolean).join(": "));
}
