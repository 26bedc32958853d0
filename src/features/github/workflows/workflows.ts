import { parse } from "yaml";
import type { DesiredState } from "../../../desired/desired-state.ts";
import { referencesOf } from "../../../desired/edit/referenced-writes.ts";
import type { WorkflowFile } from "../../../model/github/workflow-file.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import type { History } from "../../../ports/history.ts";
import { loadState } from "../../../workspace/load-state.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { renderWorkflows, type WorkflowChange } from "./render-workflows.ts";
import { ALL_PATHS, type WorkflowSetup } from "./templates/parts.ts";
import { REHEARSAL_WORKFLOW } from "./templates/rehearsal.ts";
import { RELEASE_LAUNCHER, UNPACKED_ACTION } from "./templates/release-launcher.ts";
import { HOURLY, type ScheduleInterval } from "./templates/schedule.ts";
import {
  isForeignWorkflow,
  isTooOldToMerge,
  isUneditedWorkflow,
  newerVersionIn,
  readVersionStamp,
  withVersionStamp,
  workflowDigestOf,
} from "./templates/stamp.ts";
import { workflowTexts } from "./templates/workflow-files.ts";

interface Options extends Pick<WorkflowSetup, "branch" | "directory" | "rehearses"> {
  /** Pushes what the workflows need to the remote before any file is written, and returns one line per action taken. */
  readonly publish?: (observedBranch: string) => Promise<readonly string[]>;
  readonly version: string;
  /** Adds the launcher of `release`. */
  readonly releases?: boolean;
  /** The fleet's repository, as `OWNER/NAME`. */
  readonly home?: string;
  /** The action given with `--action` as `OWNER/rollcall@COMMIT`, or null to use the released one. */
  readonly named: string | null;
  /** The action of this release, or an empty string for an unreleased build. */
  readonly released: string;
  /** The existing files in .github/workflows. */
  readonly present: readonly WorkflowFile[];
  /** Writes a workflow file. It is null in a dry run. */
  readonly write: ((file: string, text: string) => Promise<void>) | null;
}

const REPORTS = ["deployments", "statuses"] as const;

/**
 * Runs `workflows`, which generates the fleet's GitHub workflows for this version. It writes either all files or none.
 */
export async function runWorkflows(
  { repository, history }: Pick<Ports, "repository" | "history">,
  {
    version,
    named,
    released,
    present,
    write,
    publish,
    home,
    releases = false,
    rehearses = false,
    branch = "main",
    directory = "",
  }: Options,
): Promise<CommandResult> {
  const action = named ?? released;
  if (!/^[\w.-]+(\/[\w.-]+)+@[0-9a-f]{40}$/.test(action)) return noAction(action);

  const newer = write && newerWorkflow(present, version);
  if (newer !== null) return newer;

  const files = await repository.workingTree();
  const state = loadState(files);
  if ("exitCode" in state) return state;

  // A secret that is not set arrives empty, so the first encrypted value needs no change to the workflows.
  const secrets = [...state.fleet.secrets.env, "ROLLCALL_AGE_KEY"];
  const { sshSigner: signer, shardSize } = state.fleet;
  const changes: WorkflowChange[] = [];
  const reports = REPORTS.filter((name) => state.fleet.github?.[name]);

  const isGenerated = (name: string): boolean =>
    present.some(({ file, text }) => file === name && readVersionStamp(text) !== null);
  const setup: WorkflowSetup = {
    controller: { kind: "released", action, version },
    secrets,
    signer,
    shardSize,
    branch,
    directory,
    hasReferences: referencesOf(files).length > 0,
    reports,
    judgesUnattended: (state.fleet.github?.unattended ?? []).length > 0,
    schedule: neededSchedule(state),
    rehearsesOnArm: isMostlyArm(state.nodes.map(({ facts }) => facts.architecture)),
    rehearses: rehearses || isGenerated(REHEARSAL_WORKFLOW),
    launcher: releases || isGenerated(RELEASE_LAUNCHER) ? locateAction(action, home) : undefined,
  };

  for (const [file, text] of workflowTexts(setup)) {
    const before = present.find((other) => other.file === file)?.text ?? null;
    const fresh = withVersionStamp(text, version);
    const isOurs = before === null || isUneditedWorkflow(before);
    const own = isOurs
      ? { after: fresh, isNewer: false }
      : await withTheirChanges(file, before, { setup, version }, history);
    const renameTo = suggestRename(file, before, present);
    changes.push({ file, before, fresh, isOurs, renameTo, ...own });
  }

  const stuck = changes.some(({ after }) => after === null);
  const published: string[] = [];
  if (write !== null && !stuck) {
    published.push(...((await publish?.(state.fleet.observedBranch)) ?? []));
    await writeChanged(changes, write);
  }

  const again = formatWriteCommand({ rehearses, releases, named });
  const asked = { write: write !== null, again, inSubdirectory: directory !== "" };
  return {
    exitCode: stuck ? EXIT.failed : EXIT.ok,
    document: {
      ok: !stuck,
      written: write !== null && !stuck,
      files: changes.map(({ file, after, isOurs }) => ({ file, text: after, changed_by_people: !isOurs })),
    },
    text: (paint) => [...published, renderWorkflows(changes, asked, paint)].join("\n"),
  };
}

function locateAction(action: string, home = ""): WorkflowSetup["launcher"] {
  return action.toLowerCase().startsWith(`${home.toLowerCase()}@`) ? "stored" : "published";
}

function formatWriteCommand({ rehearses, releases, named }: Pick<Options, "rehearses" | "releases" | "named">): string {
  const flags = [
    ...(rehearses ? ["--rehearse"] : []),
    ...(releases ? ["--release"] : []),
    ...(named === null ? [] : ["--action", named]),
  ];
  return formatCommand("workflows", "--write", ...flags);
}

function suggestRename(file: string, text: string | null, present: readonly WorkflowFile[]): string | null {
  if (file === RELEASE_LAUNCHER) return text !== null && isForeignWorkflow(text) ? "../actions/own-release" : null;
  return text !== null && isForeignWorkflow(text) ? findUnusedName(file, present) : null;
}

function findUnusedName(file: string, present: readonly WorkflowFile[]): string {
  return present.some((workflow) => workflow.file === file) ? findUnusedName(`own-${file}`, present) : file;
}

/** Only a soak, `rollout.hours` or a parcel with `repeat` or `window` leaves work for a certain time. Other fleets need scheduled runs only after an outage. */
function neededSchedule(state: DesiredState): ScheduleInterval {
  const hasHours = [state.fleet, ...state.roles.values()].some(({ rollout }) => (rollout.hours ?? null) !== null);
  const hasTimedParcel = [...state.parcels.values()].some(
    ({ repeat, window }) => typeof repeat?.fields === "string" || window !== undefined,
  );
  return hasHours || hasTimedParcel || state.fleet.stages.some(({ soakMs }) => soakMs > 0) ? HOURLY : "6h";
}

/**
 * Merges the user's edits into a regenerated workflow. The merge base is regenerated from the file's old settings, and
 * `isNewer` is true if the template has changed since.
 */
async function withTheirChanges(
  file: string,
  mine: string,
  { setup, version }: { readonly setup: WorkflowSetup; readonly version: string },
  history: Pick<History, "merge">,
): Promise<Pick<WorkflowChange, "after" | "isNewer">> {
  const stamp = readVersionStamp(mine);
  const oldSetup = setupIn(mine);
  if (stamp === null || oldSetup === null) return { after: null, isNewer: true };

  const textOf = (from: WorkflowSetup, schedule: ScheduleInterval): string =>
    workflowTexts({ ...from, schedule, rehearses: true }).get(file) ?? "";
  // The user may have edited the schedule, so the digest decides which one was generated.
  const oldSchedule = workflowDigestOf(textOf(oldSetup, "6h")) === stamp.digest ? "6h" : HOURLY;
  const base = textOf(oldSetup, oldSchedule);
  const isNewer = workflowDigestOf(base) !== stamp.digest;
  if (isNewer && isTooOldToMerge(mine)) return { after: null, isNewer };

  const mergeWith = (schedule: ScheduleInterval): Promise<string | null> =>
    mergeYaml(history, stamp.line + base, mine, withVersionStamp(textOf(setup, schedule), version));

  // A new schedule that conflicts with the user's own gives way to it.
  const after = (await mergeWith(setup.schedule ?? HOURLY)) ?? (await mergeWith(oldSchedule));
  return { after, isNewer };
}

/** git refuses changes of neighboring lines, so a second attempt puts each value on a line of its own, between the keys. */
async function mergeYaml(history: Pick<History, "merge">, ...texts: [string, string, string]): Promise<string | null> {
  for (const separator of ["", VALUE_BREAK]) {
    const encode = (text: string): Uint8Array =>
      new TextEncoder().encode(text.replace(/^ *[\w-]+:/gm, `$&${separator}`));
    const [base, ours, theirs] = texts;
    const merged = await history.merge({ base: encode(base), ours: encode(ours), theirs: encode(theirs) });
    if (merged) return new TextDecoder().decode(merged).replaceAll(VALUE_BREAK, "");
  }
  return null;
}

/** YAML allows no control character, so this never occurs in a workflow. */
const VALUE_BREAK = "\n\u001f";

/** Recovers the settings from which a workflow file was generated. */
function setupIn(text: string): WorkflowSetup | null {
  const [, action, version] = /(?:uses|action): (\S+@\S+) # v(\S+)\n +(?:with:\n +command|run): /.exec(text) ?? [];
  if (action === undefined || version === undefined) return null;

  const mentioned = [...text.matchAll(/^ +(\w+): \$\{\{ secrets\.\1 \}\}$/gm)].map(([, name = ""]) => name);
  const secrets = [...new Set(mentioned)];
  const [, signer = null] = /^ +ssh-signer: (\S+)$/m.exec(text) ?? [];
  const [, size] = /^ +--shard-size\n +(\d+)$/m.exec(text) ?? [];
  const shardSize = size === undefined ? null : Number(size);

  const nameIn = (pattern: RegExp): string => String(parse(pattern.exec(text)?.[1] ?? '""', { schema: "failsafe" }));
  const branch = nameIn(/^ +branches: \[([\w./-]+|"[^"\\]*")\]$/m) || "main";
  const directory = nameIn(/^ +directory: ([\w./-]+|"[^"\\]*")$/m);
  const reports = REPORTS.filter((name) => text.includes(` ${name}: write\n`));
  const rehearsesOnArm = text.includes("runs-on: ubuntu-24.04-arm\n");

  return {
    controller: { kind: "released", action, version },
    secrets,
    signer,
    shardSize,
    branch,
    directory,
    hasReferences: text.includes(ALL_PATHS),
    reports,
    judgesUnattended: reports.includes("statuses"),
    rehearsesOnArm,
    launcher: text.includes(UNPACKED_ACTION) ? "stored" : "published",
  };
}

function isMostlyArm(architectures: readonly (string | number | undefined)[]): boolean {
  const known = architectures.filter((architecture) => architecture !== undefined);
  return known.filter((architecture) => architecture === "aarch64").length > known.length / 2;
}

async function writeChanged(changes: readonly WorkflowChange[], write: NonNullable<Options["write"]>): Promise<void> {
  for (const { file, before, after } of changes) if (after !== null && after !== before) await write(file, after);
}

function newerWorkflow(present: readonly WorkflowFile[], version: string): CommandResult | null {
  for (const { file, text } of present) {
    const newer = newerVersionIn(text, version);
    if (newer === null) continue;
    const message = `${file} was written by rollcall ${newer}, and this is ${version}`;
    return refused(
      { code: "workflow-newer", message, hint: "update rollcall, or delete the workflow files to downgrade" },
      EXIT.refused,
    );
  }
  return null;
}

function noAction(action: string): CommandResult {
  const message = action === "" ? "there is no remote to store the action in" : `${action} names no commit`;
  const named = "name the action by its commit: --action OWNER/rollcall@<40 hex digits>";
  const hint = action === "" ? `run git remote add origin URL first, or ${named}` : named;
  return refused({ code: "no-action", message, hint }, EXIT.usage);
}
