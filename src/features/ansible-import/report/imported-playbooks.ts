import { nodeNamesInPaths } from "../../../desired/layout.ts";
import { plural } from "../../../kit/text.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { nextSteps } from "../../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { ImportNote, TaskReport } from "../playbooks/findings.ts";
import type { PlaybookReport } from "../playbooks/import-playbooks.ts";
import type { Requirement } from "../playbooks/requirements.ts";
import { notSecretFlags } from "../playbooks/secrets.ts";
import { bridgeSections, bridgeSummary, translatedTasks } from "./bridged-roles.ts";
import { COPY_HOST_KEYS } from "./inventory.ts";

const KEEPING = [
  "1. Find the files that use it: grep -rl age:NAME host-roles roster",
  "2. Delete them, each role with its directory, because an import overwrites no file.",
  "3. Repeat this import with the value's --not-secret.",
];

export function renderPlaybookImport(report: PlaybookReport, changed: readonly string[], paint: Paint): string {
  const { roles, secrets, notes, requirements } = report;
  const tasks = translatedTasks(report);
  const having = (...statuses: TaskReport["status"][]): readonly TaskReport[] =>
    tasks.filter(({ status }) => statuses.includes(status));

  const section = (heading: string, lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : [paint.bold(heading), ...lines.map((line) => `  ${escapeUnprintable(line)}`), ""];
  const explained = ({ file, line, reason, instead }: ImportNote): string[] => [
    `${file}:${line}: ${reason}`,
    `  ${instead}`,
  ];

  const bridged = report.tasks.length - tasks.length;
  const nodes = nodeNamesInPaths(changed).length;
  const firstSteps = [
    COPY_HOST_KEYS,
    "rollcall node facts --write",
    ...(secrets.length === 0 ? [] : ["rollcall secret keygen  # unless the fleet has a key"]),
    "rollcall validate",
    "rollcall check --diff",
  ];
  const summary = [
    `${paint.green("wrote")} ${plural(roles.length, "role")} in mode: observe, and ${plural(nodes, "node")}`,
    `tasks and handlers: ${having("translated", "command").length} translated, ${having("partial").length} with a difference, ${having("untranslated").length} not translated, ${having("not-needed").length} not needed${bridged === 0 ? "" : `, ${bridged} in bridged roles`}`,
    ...bridgeSummary(report),
    "",
    ...nextSteps(nodes === 0 ? ["rollcall validate"] : firstSteps, paint),
  ];

  return [
    ...section("Not translated, and kept as TODO comments:", having("untranslated").flatMap(explained)),
    ...section("Translated with a difference:", having("partial").flatMap(explained)),
    ...section(
      "Not needed:",
      having("not-needed").map(
        ({ file, line, module, reason }) => `${file}:${line}: ${module}${reason && `: ${reason}`}`,
      ),
    ),
    ...bridgeSections(report).flatMap(([heading, lines]) => section(heading, lines)),
    ...section(
      "Recorded in roster/vendor.yaml:",
      requirements.filter(({ into }) => into.length > 0).map(describeRecorded),
    ),
    ...section(
      "Required, but not recorded:",
      requirements.filter(({ into }) => into.length === 0).map(describeUnrecorded),
    ),
    ...section("Also check:", describeNotes(notes)),
    ...section(
      "Secrets to fill in with rollcall secret set NAME:",
      secrets.map(({ name, source, notSecret }) =>
        notSecret.length === 0
          ? `${name}: ${source}`
          : `${name}: ${source} (if it is none: ${notSecretFlags(notSecret)})`,
      ),
    ),
    ...section(
      "To keep a value that is no secret:",
      secrets.some(({ notSecret }) => notSecret.length > 0) ? KEEPING : [],
    ),
    ...(changed.length === 0 ? ["nothing was imported"] : summary),
    "",
  ].join("\n");
}

/** Notes that differ only in their places are printed once, so that they do not hide the others. */
function describeNotes(notes: readonly ImportNote[]): readonly string[] {
  return [...Map.groupBy(notes, ({ reason, instead }) => `${reason}\n${instead}`).values()].flatMap((same) => {
    const places = same.map(({ file, line }) => `${file}:${line}`).join(", ");
    return same.slice(0, 1).flatMap(({ reason, instead }) => [`${places}: ${reason}`, `  ${instead}`]);
  });
}

function describeRecorded({ name, source, isCopied }: Requirement): string {
  const command = formatCommand("vendor update", name);
  return `${name} from ${source}: ${isCopied ? `${command} updates it` : `not copied by this import; ${command} fetches it for the bridge`}`;
}

function describeUnrecorded({ file, line, name, kind, ref }: Requirement): string {
  const advice =
    kind === "collection"
      ? "a collection; a bridged role needs it installed on its nodes"
      : "it has no git address without credentials; find one, and use rollcall vendor add URL --into DIRECTORY";
  return `${file}:${line}: ${name}${ref === null ? "" : ` ${ref}`}: ${advice}`;
}
