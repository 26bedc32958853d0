import type { Paint } from "../../../output/text/colour.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { fittedColumns, PAGE_WIDTH, wrapWords } from "../../../output/text/wrap.ts";
import { noteText, type ReportedWorkload } from "../machine/reported-workloads.ts";

export const HEADINGS: Readonly<Record<ReportedWorkload["kind"], string>> = {
  project: "Compose projects",
  updater: "Tools that update containers by themselves",
  container: "Other containers",
  site: "Sites",
  certificate: "Certificates",
  account: "Login accounts",
  crontab: "Crontabs",
};

const STATUSES: Readonly<Record<ReportedWorkload["status"], string>> = {
  imported: "imported as",
  shared: "shares",
  observed: "only observed by",
  managed: "already in",
  left: "left",
};

const MAX_ROWS = 20;

/** Renders one section for each kind of workload that the machine has. */
export function workloadSections(workloads: readonly ReportedWorkload[], paint: Paint): readonly (readonly string[])[] {
  return [...Map.groupBy(workloads, ({ kind }) => kind)].map(([kind, own]) => [
    paint.bold(HEADINGS[kind]),
    ...(kind === "project" ? own.flatMap(projectLines) : tableLines(own)),
  ]);
}

export function statusOf({ status, role }: ReportedWorkload): string {
  return role === null ? STATUSES[status] : `${STATUSES[status]} role:${role}`;
}

export function paragraph(text: string, indent: string): readonly string[] {
  const lines = wrapWords(escapeUnprintable(text), PAGE_WIDTH - indent.length - 2);
  return lines.map((line, index) => `${indent}${index === 0 ? "" : "  "}${line}`);
}

function projectLines(project: ReportedWorkload): readonly string[] {
  const { name, detail, notes, next, commands = [] } = project;
  const details = [detail, ...notes.map(noteText), ...(next === "" ? [] : [`next: ${next}`])];
  return [
    escapeUnprintable(`  ${name}: ${statusOf(project)}`),
    ...details.flatMap((text) => paragraph(text, "    ")),
    ...commands.map((command) => `    ${escapeUnprintable(command)}`),
  ];
}

function tableLines(workloads: readonly ReportedWorkload[]): readonly string[] {
  const rows = workloads
    .slice(0, MAX_ROWS)
    .map((workload) => [workload.name, statusOf(workload), workload.detail].map(escapeUnprintable));
  const steps = new Set(workloads.flatMap(({ next }) => next || []));
  return [
    ...fittedColumns(rows, "  ").flat(),
    ...(workloads.length > MAX_ROWS ? [`  and ${workloads.length - MAX_ROWS} more, which --json lists`] : []),
    ...[...steps].flatMap((step) => paragraph(`next: ${step}`, "  ")),
  ];
}
