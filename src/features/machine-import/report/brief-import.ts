import { abbreviateList, plural } from "../../../kit/text.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { fitText } from "../../../output/text/fit-lines.ts";
import { nextSteps } from "../../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { scannedKeyLines } from "../../roster/nodes/scanned-keys.ts";
import type { RebuildGap } from "../machine/rebuild-gaps.ts";
import type { ReportedWorkload } from "../machine/reported-workloads.ts";
import { describeCheckout, describeEngineRole, type ImportedNodeAnswer, stepsFor } from "./imported-node.ts";
import { HEADINGS, statusOf } from "./imported-workloads.ts";

/** Renders the result of `node import`. What several projects share is said once, and the rest of the machine is counted. */
export function renderBriefImport(answer: ImportedNodeAnswer, paint: Paint): string {
  const { name, changed, workloads, checkouts, scans, role } = answer;
  const projects = workloads.filter(({ kind }) => kind === "project");
  const updaters = workloads.filter(({ kind }) => kind === "updater");
  const written = changed.length === 0 ? "Nothing was written" : `Wrote ${plural(changed.length, "file")} here`;

  const section = (title: string, items: readonly string[]): readonly string[] =>
    items.length === 0 ? [] : [paint.bold(title), ...items.map((item) => `  ${escapeUnprintable(item)}`)];
  const lines = [
    paint.bold(`Read ${name}, and changed nothing there. ${written}.`),
    ...projects.flatMap(projectLines).map(escapeUnprintable),
    ...section("Before you reconcile", [
      ...checkouts.map(describeCheckout),
      ...updaters.map(({ name: updater, next }) => `${updater} updates containers by itself. ${next}`),
    ]),
    ...section("Worth doing soon", [...describeData(answer.gaps), ...listSharedNotes(projects)]),
    ...section("The rest of the machine", [
      ...(role?.engineRole === undefined ? [] : [describeEngineRole(role.engineRole)]),
      ...describeMachineRole(answer),
      ...describeOtherWorkloads(workloads),
      ...describeGaps(answer.gaps),
    ]),
    ...scannedKeyLines(scans, paint),
    ...nextSteps(stepsFor(answer), paint),
  ];
  return fitText(lines, paint);
}

function projectLines(project: ReportedWorkload): readonly string[] {
  const { name, status, detail, notes, next, commands = [] } = project;
  const needsReason = status === "left" || status === "observed";
  const details = [
    ...(needsReason ? [detail] : []),
    ...notes.filter((note) => typeof note === "string"),
    ...(next === "" ? [] : [`next: ${next}`]),
    ...commands,
  ];
  return [`  ${name}: ${statusOf(project)}`, ...details.map((text) => `    ${text}`)];
}

function listSharedNotes(projects: readonly ReportedWorkload[]): readonly string[] {
  const notes = projects.flatMap(({ name, notes: own }) =>
    own.flatMap((note) => (typeof note === "string" || note.shared === null ? [] : { name, sentence: note.shared })),
  );
  return [...Map.groupBy(notes, ({ sentence }) => sentence)].map(([sentence, those]) =>
    sentence.replace("%", () => those.map(({ name }) => name).join(", ")),
  );
}

/** Data is never abbreviated. */
function describeData(gaps: readonly RebuildGap[]): readonly string[] {
  const names = gaps.filter(({ kind }) => kind === "data").map(({ name }) => name);
  return names.length === 0 ? [] : [`Back up ${names.join(", ")}; see ${formatCommand("manual", "backups")}`];
}

function describeMachineRole({ role }: ImportedNodeAnswer): readonly string[] {
  if (role === null) return [];

  const { name, isShared, missed, resources } = role;
  if (isShared && missed.length === 0) return [`It is as the role ${name} says.`];
  if (isShared)
    return [
      `It differs from the role ${name}, which stays as it is:`,
      ...missed.map(({ what, detail }) => `  ${what}: ${detail}`),
    ];

  const failed = missed.filter(({ reason }) => reason === "failing");
  return [
    ...(resources.length === 0
      ? []
      : [
          `The role ${name} lists ${plural(resources.length, "resource")}. It only reports changes until you write mode: enforce.`,
        ]),
    ...failed.map(({ what, detail }) => `${what} has failed on the machine (${detail}).`),
  ];
}

/** The gaps count the accounts. */
function describeOtherWorkloads(workloads: readonly ReportedWorkload[]): readonly string[] {
  const left = workloads.filter(
    ({ kind, status }) => status === "left" && !["project", "updater", "account"].includes(kind),
  );
  return [...Map.groupBy(left, ({ kind }) => kind)].map(
    ([kind, those]) =>
      `${HEADINGS[kind]}, left as they are: ${abbreviateList(
        those.map(({ name }) => name),
        8,
      )}`,
  );
}

const GAP_NOUNS: Readonly<Record<RebuildGap["kind"], string | null>> = {
  data: null,
  role: null,
  directory: "undeclared directories",
  engine: "Docker's snap",
  container: "containers",
  network: "networks",
  image: "local images",
  login: "registry logins",
  file: "omitted files",
  checkout: "checkouts",
  certificate: "certificates",
  access: "accounts and access settings",
  source: "package sources",
  service: "service settings",
  program: "programs",
  origin: "images of unknown origin",
  other: "other files in /etc",
};

function describeGaps(gaps: readonly RebuildGap[]): readonly string[] {
  const counts = [...Map.groupBy(gaps, ({ kind }) => GAP_NOUNS[kind])]
    .filter(([noun]) => noun !== null)
    .map(([noun, those]) => `${noun} (${those.length})`);
  if (counts.length === 0) return [];
  return [`A rebuilt machine would lack ${counts.join(", ")}. To list them, import again with --verbose.`];
}
