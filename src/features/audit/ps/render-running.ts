import { plural } from "../../../kit/text.ts";
import { type Advice, recommendCommand } from "../../../model/next-step.ts";
import { formatImageTag } from "../../../model/node/container-state.ts";
import { type DiskUsage, isAlmostFull } from "../../../model/node/machine-usage.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { fitText } from "../../../output/text/fit-lines.ts";
import { fitTable } from "../../../output/text/fit-table.ts";
import { formatAge, formatTimeAgo } from "../../../output/text/format-age.ts";
import { formatSize } from "../../../output/text/format-size.ts";
import { nextLines } from "../../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { AnsweringNode, RunningNode, UnreadNode } from "./running-node.ts";
import type { ServiceRow } from "./service-rows.ts";

/** Renders the output of `ps`: a line for each node, and below it one for each service. */
export function renderRunning(nodes: readonly RunningNode[], now: Date, paint: Paint): string {
  if (nodes.length === 0) return "No node is selected.\n";

  const lines = nodes.flatMap((node) =>
    node.outcome === "read"
      ? [machineLine(node, paint), ...serviceLines(node, now, paint), ...versionLines(node)]
      : unreadLines(node, now, paint),
  );
  return fitText([...lines, ...nextLines(adviseOnFirstFault(nodes), paint)], paint);
}

function machineLine({ node, usage, isBusy }: AnsweringNode, paint: Paint): string {
  const { uptimeMs, memoryPercent, disks } = usage;
  const highest = Math.max(...disks.map(({ percent }) => percent));
  const fullest = disks.find(({ percent }) => percent === highest);
  const shown = disks.filter((disk) => disk.path === "/" || disk === fullest || isAlmostFull(disk));

  const parts = [
    uptimeMs !== null && `up ${formatAge(uptimeMs)}`,
    ...shown.map((disk) =>
      isAlmostFull(disk) ? paint.yellow(`${describeDisk(disk)}, almost full`) : describeDisk(disk),
    ),
    memoryPercent !== null && `memory ${memoryPercent}%`,
    isBusy && paint.yellow("a run is changing it"),
  ];
  return `${paint.bold(node)}  ${parts.filter(Boolean).join(" · ")}`.trimEnd();
}

function describeDisk({ path, percent, bytes }: DiskUsage): string {
  return `${path === "/" ? "disk" : escapeUnprintable(path)} ${percent}% of ${formatSize(bytes)}`;
}

function serviceLines({ services }: AnsweringNode, now: Date, paint: Paint): readonly string[] {
  if (services.length === 0) return [paint.dim("  its roles declare no service")];

  const rows = services.map((row) => ({
    cells: [
      row.fault === null ? "" : "✗",
      row.name,
      row.container ? formatImageTag(row.container.image) : "",
      describeState(row),
      row.unit === null ? "in no role" : [row.exemption, describeBackup(row, now)].filter(Boolean).join(", "),
    ],
    colour: row.fault === null ? undefined : paint.red,
  }));
  return fitTable(rows, paint, "  ");
}

function versionLines({ versions = {} }: AnsweringNode): readonly string[] {
  const all = Object.entries(versions).map(([profile, version]) => `${profile} ${version}`);
  return all.length === 0 ? [] : [`  versions at the last check: ${escapeUnprintable(all.join(", "))}`];
}

function describeState({ state, fault, ageMs, container }: ServiceRow): string {
  const age = ageMs === null ? null : formatAge(ageMs);
  if (state === "exited") {
    const ended = fault ?? `exited with status ${container?.exitCode}`;
    return age === null ? ended : `${ended}, ${age} ago`;
  }

  const restarts = container?.restarts && plural(container.restarts, "restart");
  return fault ?? [container?.health ?? state, age, restarts].filter(Boolean).join(", ");
}

function describeBackup({ backup }: ServiceRow, now: Date): string {
  if (backup?.hasFailed) return "last backup failed";
  return backup?.at ? `backed up ${formatTimeAgo(backup.at, now)}` : "";
}

function unreadLines({ node, outcome, message, answeredAt }: UnreadNode, now: Date, paint: Paint): readonly string[] {
  if (outcome === "skipped") return [`${paint.bold(node)}  ${paint.dim(`skipped: ${escapeUnprintable(message)}`)}`];

  const what = outcome === "unreachable" ? "no answer" : `not read [${outcome}]`;
  const last = answeredAt ? `; last read ${formatTimeAgo(answeredAt, now)}` : "";
  return [`${paint.bold(node)}  ${paint.red(what)}${last}`, `  ${escapeUnprintable(message)}`];
}

function adviseOnFirstFault(nodes: readonly RunningNode[]): Advice {
  for (const { node, services } of nodes.filter((node) => node.outcome === "read")) {
    const row = services.find(({ fault }) => fault !== null);
    if (!row?.unit) continue;

    const hasLog = !["missing", "unknown", "created"].includes(row.state);
    return [hasLog ? recommendCommand("logs", row.unit, node) : recommendCommand("check", node)];
  }
  return [];
}
