import { roleManifestPath } from "../../../desired/layout.ts";
import { plural } from "../../../kit/text.ts";
import { formatStep } from "../../../model/next-step.ts";
import { SECRETS_DIRECTORY } from "../../../model/secret/managed-secret.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { nextSteps } from "../../../output/text/next-steps.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import { fittedColumns } from "../../../output/text/wrap.ts";
import { type NodeScan, scannedKeyLines } from "../../roster/nodes/scanned-keys.ts";
import type { OmittedMachineItem, ProposedRole } from "../machine/proposed-role.ts";
import type { RebuildGap } from "../machine/rebuild-gaps.ts";
import type { ReportedWorkload } from "../machine/reported-workloads.ts";
import { paragraph, workloadSections } from "./imported-workloads.ts";
import { rebuildGapLines } from "./rebuild-gaps.ts";

interface MachineRole extends ProposedRole {
  readonly name: string;
  /** True if the role already existed and the machine was only compared with it. */
  readonly isShared: boolean;
  /** The resources that are in Docker's own role instead. */
  readonly engineIds: readonly string[];
  /** The name of that role, if this import has written it. */
  readonly engineRole?: string | undefined;
}

export interface ImportedNodeAnswer {
  readonly generation: number | null;
  readonly name: string;
  /** Null if the node was in the roster already. */
  readonly role: MachineRole | null;
  /** True if another fleet manages the machine. */
  readonly isForeign: boolean;
  readonly changed: readonly string[];
  readonly workloads: readonly ReportedWorkload[];
  readonly undeclared: readonly OmittedMachineItem[];
  readonly gaps: readonly RebuildGap[];
  readonly checkouts: readonly string[];
  /** True in a repository of stacks, whose untracked files may be decrypted secrets. */
  readonly hasSources: boolean;
  /** True if a run applies only what has been pushed. */
  readonly hasRemote: boolean;
  readonly scans: readonly NodeScan[];
}

/** The human-readable plural name of each resource type. */
const NAMES: Readonly<Record<string, string>> = {
  package: "packages",
  directory: "folders",
  file: "files",
  systemd_unit: "units",
  user: "accounts",
};

/** Renders the result of `node import`: what the machine runs, what was written and what could not be imported. */
export function renderImportedNode(answer: ImportedNodeAnswer, paint: Paint): string {
  const { generation, role, changed, workloads, gaps, scans } = answer;
  const sections = [
    ...workloadSections(workloads, paint),
    answer.checkouts.flatMap((path) => paragraph(describeCheckout(path), "")),
    role?.engineRole === undefined ? [] : paragraph(describeEngineRole(role.engineRole), ""),
    role === null ? [] : role.isShared ? sharedRoleLines(role) : ownRoleLines(role),
    rebuildGapLines(gaps, paint),
    changed.length === 0
      ? ["Nothing was written."]
      : [`generation ${paint.bold(String(generation))}`, ...writtenLines(changed, paint)],
    scannedKeyLines(scans, paint),
    nextSteps(stepsFor(answer), paint),
  ];
  return sections.flatMap((lines) => (lines.length === 0 ? [] : `${lines.join("\n")}\n`)).join("\n");
}

export function describeCheckout(path: string): string {
  const advice = "Turn off whatever pulls or deploys there. Keep the directory, because it holds your data.";
  return `${path} is a git checkout, in which rollcall will write the files. ${advice}`;
}

export function describeEngineRole(role: string): string {
  const risk = "Change Docker's settings there from now on: a run that undoes an edit on the node restarts Docker.";
  return `The role ${role} installs Docker on a new machine, and leaves it running on this one. ${risk}`;
}

function writtenLines(changed: readonly string[], paint: Paint): readonly string[] {
  const directoryOf = (path: string): string =>
    path.startsWith(SECRETS_DIRECTORY) ? SECRETS_DIRECTORY : (/^host-roles\/[^/]+\/files\//.exec(path)?.[0] ?? path);
  return [...Map.groupBy(changed, directoryOf)].map(([directory, paths]) => {
    const what = paths.length === 1 ? paths.join() : `${directory} (${plural(paths.length, "file")})`;
    return `  ${paint.green("wrote")} ${escapeUnprintable(what)}`;
  });
}

function tableLines(rows: readonly (readonly string[])[]): readonly string[] {
  const printable = rows.map((row) => row.map(escapeUnprintable));
  return fittedColumns(printable, "  ").flat();
}

function sharedRoleLines({ name, missed }: MachineRole): readonly string[] {
  if (missed.length === 0) return [`It is as the role ${name} says.`];
  const rows = missed.map(({ what, detail }) => [what, detail]);
  return [`differs from the role ${name}, which stays as it is:`, ...tableLines(rows)];
}

function ownRoleLines({ name, resources, missed }: MachineRole): readonly string[] {
  const types = Map.groupBy(resources, ({ id }) => id.slice(0, id.indexOf(":")));
  const counted = [...types].map(([type, of]) => `${NAMES[type] ?? type}: ${of.length}`).join(" · ");
  const failed = missed.filter(({ reason }) => reason === "failing");
  return [
    `The rest of the machine is in role:${name}, which only observes.`,
    `  ${counted || "nothing was made by hand there"}`,
    ...tableLines(failed.map(({ what, detail }) => [what, `has failed on the machine (${detail})`])),
  ];
}

export function stepsFor({
  name,
  role,
  isForeign,
  workloads,
  changed,
  hasSources,
  hasRemote,
}: ImportedNodeAnswer): readonly string[] {
  const adopt = `${formatStep({ do: "adopt", node: name })}   # another fleet manages it: the next run takes it over`;
  const hasStacks = workloads.some(({ status }) => status === "imported" || status === "shared");
  const forStacks = [
    `git add ${hasSources ? "roster host-roles" : "-A"} && git commit -m "Import ${name}"${hasRemote ? " && git push" : ""}   # after you have read the new files`,
    "rollcall reconcile   # takes over the imported projects, and restarts nothing",
  ];

  const forRole = (own: string): readonly string[] => [
    `rollcall node import ADDRESS --role ${own}   # another machine of this kind: what differs from this one`,
    `rollcall plan   # mode: enforce in ${roleManifestPath(own)} when it says what you mean`,
  ];

  return [
    ...(isForeign ? [adopt] : []),
    ...(changed.length === 0 ? [] : [`rollcall check ${name} --diff`]),
    ...(hasStacks ? forStacks : role === null ? [] : forRole(role.name)),
  ];
}
