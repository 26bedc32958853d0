import type { IgnoredDrift } from "../../desired/desired-state.ts";
import { groupBy } from "../../kit/group-by.ts";
import { abbreviateList, plural } from "../../kit/text.ts";
import type { UnitStatusCode } from "../../model/document/unit-status-code.ts";
import { type Advice, formatAdvice } from "../../model/next-step.ts";
import type { DriftReport } from "../../model/node/drift-report.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { itemName } from "../../model/node/resource-name.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { UnreachableNode } from "../../plan/fleet/unreachable-nodes.ts";
import type { BusyNode } from "../../plan/rollout/busy-nodes.ts";
import type { AuditFindings } from "../../plan/status/audit-findings.ts";
import type { CertificateStatus } from "../../plan/status/certificate-status.ts";
import type { NodeFinding } from "../../plan/status/excluded-findings.ts";
import type { FailedJob } from "../../plan/status/failed-jobs.ts";
import { type NodeWarning, nodeWarnings } from "../../plan/status/node-warnings.ts";
import type { RevokedAccess } from "../../plan/status/revoked-access.ts";
import { staleFacts } from "../../plan/status/stale-facts.ts";
import { unmanagedLogins } from "../../plan/trust/unmanaged-logins.ts";
import type { NodeBehind } from "../../plan/upgrades/nodes-behind.ts";
import { describeUnreachable } from "../board/board-view.ts";
import type { FleetView } from "../run/fleet-result.ts";
import { abbreviateNodes } from "../run/fleet-result.ts";
import { excludedFindingLines, findingCells } from "../run/set-aside.ts";
import { type CertificateLine, certificateLines } from "../text/certificate-expiry.ts";
import type { Paint } from "../text/colour.ts";
import { alignColumns } from "../text/columns.ts";
import { adviceText, nextLines } from "../text/next-steps.ts";
import { groupPendingUpdates, type NodePendingUpdates } from "../text/pending-updates.ts";
import { escapeUnprintable } from "../text/printable.ts";

/** The findings of an audit, prepared for display. */
export interface AuditView extends AuditFindings {
  readonly generation: number;
  readonly atWork: readonly BusyNode[];
  readonly outcomes: readonly NodeOutcome[];
  readonly reports: readonly Pick<DriftReport, "host" | "items">[];
  readonly unreachable: readonly UnreachableNode[];
  readonly verdicts: readonly VerdictView[];
  readonly units: readonly { readonly unit: string; readonly standing: UnitStatusCode; readonly advice: Advice }[];
  readonly drained: readonly { readonly node: string; readonly unit: string; readonly detail: string }[];
  readonly failedJobs: readonly FailedJob[];
  readonly revoked?: readonly RevokedAccess[];
  readonly behind?: readonly NodeBehind[];
  readonly differingImages?: readonly NodeWarning[];
  readonly repairSteps: Advice;
  readonly certificates: readonly CertificateStatus[];
  readonly updates: readonly NodePendingUpdates[];
  readonly damaged: readonly { readonly path: string; readonly message: string }[];
  readonly hadObservedState: boolean;
  readonly recorded:
    | { readonly ok: true }
    | { readonly ok: null; readonly why: string }
    | { readonly ok: false; readonly code: string; readonly message: string; readonly hint: string };
  readonly unread: readonly string[];
  readonly nothing: string | null;
  /** The command that gets the audited changes onto main, or null if they are already there. */
  readonly toMain: string | null;
}

interface VerdictView {
  readonly node: string;
  readonly reason: string;
  readonly by: string;
  readonly since: string;
  readonly standing: string;
  readonly message: string;
  readonly advice: Advice;
}

/** Renders an audit for the terminal, with the most important sections first and a summary line at the end. */
export function renderAudit(view: AuditView, { leftOut }: FleetView, paint: Paint): string {
  const { failed, waiting } = splitByRollout(view);
  const sections = [
    section(
      paint.red("revoked access that still works"),
      view.revoked ?? [],
      ({ node, unit, detail }) => [node, unit, escapeUnprintable(detail)],
      paint,
    ),
    section(paint.red("out of service"), view.drained, ({ node, unit, detail }) => [node, unit, detail], paint),
    section(
      paint.red("failed jobs"),
      view.failedJobs,
      ({ node, unit, detail }) => [node, unit, escapeUnprintable(detail)],
      paint,
    ),
    section(
      paint.red("certificates not renewed"),
      overdueCertificates(view),
      ({ text }) => [escapeUnprintable(text)],
      paint,
    ),
    section(
      paint.red("behind on upgrades"),
      view.behind ?? [],
      ({ node, unit, detail }) => [node, unit, escapeUnprintable(detail)],
      paint,
    ),
    section(paint.red("changed on the node"), view.corrective, findingCells, paint),
    section(
      paint.red("not applied, because the rollout failed"),
      [...groupBy(failed, ({ unit }) => unit)],
      failedRow,
      paint,
    ),
    section(
      paint.yellow(
        view.hadObservedState ? "not rolled out yet" : "differs from the repository (no earlier run to compare with)",
      ),
      waiting,
      findingCells,
      paint,
    ),
    ...(view.aside.length === 0 ? [] : [[...excludedFindingLines(view.aside, paint), ""]]),
    section(paint.yellow("not compared with the deployed version"), view.unchecked, uncheckedRow, paint),
    section(paint.yellow("secrets not compared (missing in this run)"), view.reports.flatMap(secretless), same, paint),
    section(
      paint.yellow("logins that differ from the repository"),
      unmanagedLogins(view.reports),
      ({ nodes, account, text }) => [abbreviateNodes(nodes), escapeUnprintable(account), escapeUnprintable(text)],
      paint,
    ),
    section(
      paint.yellow("stale facts"),
      staleFacts(view.reports),
      ({ node, detail }) => [node, escapeUnprintable(detail)],
      paint,
    ),
    section(
      paint.yellow("warnings"),
      otherWarnings(view),
      ({ node, resource, detail }) => [node, escapeUnprintable(resource), escapeUnprintable(detail)],
      paint,
    ),
    section(
      paint.yellow("security updates and reboots, which are not drift"),
      groupPendingUpdates(view.updates),
      ({ nodes, what, lists }) => [abbreviateNodes(nodes), escapeUnprintable(`${what}; ${lists}`)],
      paint,
    ),
    section(paint.red("not responding"), view.unreachable, (one) => unreachableRow(one, paint), paint),
    section(paint.dim("being changed by a run, not checked"), view.atWork, ({ node, unit }) => [node, unit], paint),
    section(paint.yellow("marked down"), view.verdicts, (one) => verdictRow(one, paint), paint),
    section(paint.yellow("no longer ignored"), view.expiredIgnores, ignoreRow, paint),
    section(
      paint.red("unreadable in the observed state"),
      view.damaged,
      ({ path, message }) => [escapeUnprintable(path), escapeUnprintable(message)],
      paint,
    ),
  ];
  return [...sections.flat(), ...endLines(view, leftOut.nodes.length, paint), ""].join("\n");
}

/** Separates the changes whose rollout has failed, because no run applies those without a decision. */
function splitByRollout({ intentional, units }: AuditView): Record<"failed" | "waiting", readonly NodeFinding[]> {
  const failedUnits = new Set(units.flatMap(({ unit, standing }) => (standing === "failed" ? [unit] : [])));
  return {
    failed: intentional.filter(({ unit }) => failedUnits.has(unit)),
    waiting: intentional.filter(({ unit }) => !failedUnits.has(unit)),
  };
}

function failedRow([unit, findings]: readonly [string, readonly NodeFinding[]]): string[] {
  const nodes = new Set(findings.map(({ node }) => node));
  const resources = new Set(findings.map(({ item }) => item.resource.id));
  return [unit, abbreviateList([...nodes], 5), escapeUnprintable(abbreviateList([...resources]))];
}

/** Returns the warnings that are not listed as failed jobs. */
export function otherWarnings({ reports, failedJobs, differingImages = [] }: AuditView): readonly NodeWarning[] {
  return [...nodeWarnings(reports), ...differingImages].filter(
    ({ node, detail }) => !failedJobs.some((job) => job.node === node && job.detail === detail),
  );
}

export function overdueCertificates({ certificates }: AuditView): readonly CertificateLine[] {
  return certificateLines(certificates).filter(({ overdue }) => overdue);
}

function section<Row>(
  title: string,
  rows: readonly Row[],
  cells: (row: Row) => readonly string[],
  paint: Paint,
): string[] {
  if (rows.length === 0) return [];
  return [`${paint.bold(title)} (${rows.length})`, ...alignColumns(rows.map(cells), "  "), ""];
}

/** Lists resources whose secrets could not be compared, which "as declared" alone would hide. */
function secretless({ host, items }: AuditView["reports"][number]): string[][] {
  return items.flatMap((item) => {
    const {
      role,
      action_to_apply: { params },
    } = item;
    const { reasons, secrets } = params ?? {};
    if (!Array.isArray(reasons) || !reasons.includes("secret-absent") || !Array.isArray(secrets)) return [];
    return [[host, unitOfOwner(role), escapeUnprintable(itemName(item)), escapeUnprintable(secrets.join(", "))]];
  });
}

const same = (row: readonly string[]): readonly string[] => row;

function uncheckedRow({ node, unit, resource, why }: AuditView["unchecked"][number]): string[] {
  return [node, unit, escapeUnprintable(resource === null ? why : `${resource}: ${why}`)];
}

function unreachableRow(unreachable: UnreachableNode, paint: Paint): string[] {
  return [
    unreachable.node,
    escapeUnprintable(describeUnreachable(unreachable, false)),
    nextLines(unreachable.advice, paint).join(""),
  ];
}

function verdictRow({ node, standing, reason, by, since, message, advice }: VerdictView, paint: Paint): string[] {
  const quoted = `"${escapeUnprintable(reason)}" (${escapeUnprintable(by)}, ${since})`;
  return [
    node,
    standing,
    quoted,
    [escapeUnprintable(message), adviceText(advice, paint)].filter((part) => part !== "").join(", next: "),
  ];
}

function ignoreRow({ host, resource, reason, until }: IgnoredDrift): string[] {
  return [
    host,
    escapeUnprintable(resource),
    `"${escapeUnprintable(reason)}"`,
    `expired ${until}: remove it from drift.ignore or set a later until:`,
  ];
}

function endLines(view: AuditView, leftOut: number, paint: Paint): string[] {
  const { recorded, outcomes, unread, nothing, corrective, behind = [], revoked = [] } = view;
  const { failed, waiting } = splitByRollout(view);
  const recordingLines =
    recorded.ok === true
      ? []
      : recorded.ok === null
        ? [paint.dim(`not recorded: ${escapeUnprintable(recorded.why)}`)]
        : [
            `${paint.red("error")} ${recorded.code}: nothing was recorded: ${escapeUnprintable(recorded.message)}`,
            `  ${paint.dim(escapeUnprintable(recorded.hint))}`,
          ];
  const overdue = view.certificates.filter((one) => one.overdue);
  const parts = [
    `${outcomes.filter(({ outcome }) => outcome === "converged").length} as declared`,
    ...(revoked.length === 0 ? [] : [`${nodesOf(revoked)} with revoked access that still works`]),
    ...(view.drained.length === 0 ? [] : [`${nodesOf(view.drained)} out of service`]),
    ...(view.failedJobs.length === 0 ? [] : [`${nodesOf(view.failedJobs)} with a failed job`]),
    ...(behind.length === 0 ? [] : [`${nodesOf(behind)} behind on upgrades`]),
    ...(corrective.length === 0 ? [] : [`${nodesOf(corrective)} changed on the node`]),
    ...(overdue.length === 0 ? [] : [`${nodesOf(overdue)} with a certificate not renewed`]),
    ...(failed.length === 0 ? [] : [`${nodesOf(failed)} behind after a failed rollout`]),
    ...(waiting.length === 0 ? [] : [`${nodesOf(waiting)} waiting for rollout`]),
    ...(unread.length === 0 ? [] : [`${unread.length} not observed (${abbreviateNodes(unread)})`]),
  ];
  const total = `audit of ${plural(outcomes.length, "node")}, generation ${view.generation}: ${parts.join(", ")}`;
  return [
    ...recordingLines,
    ...(nothing === null ? [] : [paint.red(nothing)]),
    ...(leftOut === 0 ? [] : [paint.dim(`not selected: ${plural(leftOut, "node")}`)]),
    total,
    ...nextCommands(view).flatMap((advice) => nextLines(advice, paint).map(paint.bold)),
  ];
}

/** Returns the distinct next commands suggested for an audit's findings. */
export function nextCommands({
  units,
  unreachable,
  verdicts,
  toMain,
  repairSteps,
}: Pick<AuditView, "units" | "repairSteps" | "unreachable" | "verdicts" | "toMain">): readonly Advice[] {
  // Unmerged changes come first, because every other command acts on main.
  if (toMain !== null) return [[{ do: "run", command: toMain }]];
  const commands = [...units, ...unreachable, ...verdicts].map(({ advice }) => advice);
  const all = [...repairSteps.map((step) => [step]), ...commands].filter((advice) => advice.length > 0);
  return [...new Map(all.map((advice) => [formatAdvice(advice), advice])).values()].slice(0, MAX_COMMANDS);
}

const MAX_COMMANDS = 5;

function nodesOf(findings: readonly Pick<NodeFinding, "node">[]): number {
  return new Set(findings.map(({ node }) => node)).size;
}
