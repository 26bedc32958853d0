import { sha256Hex } from "../../kit/digest.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { CheckQuery } from "../../model/node/node-query.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import type { StepText } from "../../model/node/step.ts";
import { renderStepCall, STEP_FUNCTIONS } from "../../shell/functions/steps.ts";
import { defineOperation, RUNS_COMMAND } from "../../shell/operations/contract.ts";
import { encodeBase64Lines, quote } from "../../shell/text.ts";
import { simulateCommand } from "../../simulation/commands.ts";
import { putDirectories } from "../../simulation/files/file-operations.ts";
import type { BoundResource } from "../contract.ts";
import { analyzeRole, describeTask, type PlacedTask, textOf } from "./analyze-role.ts";
import type { AnsibleRoleSpec } from "./ansible-role-spec.ts";
import callback from "./callback.py";
import { largeFiles } from "./pack-role.ts";
import { reviewTasks } from "./review-tasks.ts";
import runner from "./runner.py";
import { onOneLine } from "./task-entries.ts";
import { coveredKinds } from "./unchecked-tasks.ts";
import type { Unverifiable } from "./unverifiable.ts";
import { verifyChecks } from "./verify-checks.ts";

/** A role together with the node that it runs on. */
export interface BoundRole extends BoundResource<AnsibleRoleSpec> {
  readonly node?: { readonly name: string; readonly address: string };
}

/** Returns the directory on the node that holds the role's listing, and what its last run left behind. */
export function stateDirectoryOf({ directory }: AnsibleRoleSpec): string {
  return `${STATE_DIRECTORY}/ansible/${directory}`;
}

/** Returns the file in which the last run has listed the tasks and handlers that it changed. */
export function changesPathOf(spec: AnsibleRoleSpec): string {
  return `${stateDirectoryOf(spec)}/changed`;
}

/** The time that starting and stopping Ansible may take beyond the role's own limit. */
const MARGIN_MS = 30_000;

export function checkKeyOf(spec: AnsibleRoleSpec): string {
  return `ansible_role:${spec.directory}`;
}

export function checkQueryOf(resource: BoundRole): CheckQuery {
  const timeoutSeconds = Math.ceil((resource.spec.timeout + MARGIN_MS) / 1000);
  return { key: checkKeyOf(resource.spec), step: runnerStep(resource, "check"), timeoutSeconds, isSlow: true };
}

/** Runs a role in check mode that has not run on the node. The query carries the role, so that nothing stays there. */
export function previewQueryOf(resource: BoundRole): CheckQuery {
  return { ...checkQueryOf(resource), step: runnerStep(resource, "preview"), isListing: true };
}

function encodeFiles({ content, files = [] }: BoundRole): Readonly<Record<string, string>> {
  const large = largeFiles(files).map((file) => [file.content.sha256, encodeBase64Lines(file.content.bytes())]);
  return { listing: encodeBase64Lines(content?.bytes() ?? new Uint8Array()), ...Object.fromEntries(large) };
}

/** A change runs Ansible up to three times: to find missing collections, to apply, and to see what check mode can verify. */
export function applyTimeoutMs({ timeout }: AnsibleRoleSpec): number {
  return 3 * timeout + MARGIN_MS;
}

/** A trial runs Ansible once. */
export function trialTimeoutMs({ timeout }: AnsibleRoleSpec): number {
  return timeout + MARGIN_MS;
}

function identityOf({ file, line, name }: PlacedTask): object {
  return { file, line, name: onOneLine(name) };
}

/** The program is read from standard input, so that neither it nor the checksum of its secrets is in a process list. */
function runnerStep(resource: BoundRole, mode: "check" | "preview" | "trial" | "apply"): StepText {
  const { spec, content, files = [], node } = resource;
  const { copy, verified, dependent } = reviewTasks(files, spec);
  const { modules } = analyzeRole(copy);
  const replaced = copy.filter((file, index) => file !== files[index]);
  const request = {
    mode,
    directory: stateDirectoryOf(spec),
    sha256: content?.sha256 ?? "",
    node: node?.name ?? "",
    address: node?.address ?? "",
    required_modules: modules.required,
    optional_modules: modules.optional,
    // The listing has the role as it is written, so that digests do not depend on the form of a stand-in.
    replaced_files: Object.fromEntries(replaced.map((file) => [file.name, textOf(file)])),
    covered_tasks: [...verified.values()].map((task) => ({ ...identityOf(task), kinds: coveredKinds(task) })),
    dependent_tasks: dependent.map(identityOf),
    shipped: mode === "preview" ? encodeFiles(resource) : undefined,
  };
  const program = `CALLBACK = ${JSON.stringify(callback)}\nREQUEST = ${JSON.stringify(request)}\n${runner}`;
  const end = `RC_${sha256Hex(program).slice(0, 16)}`;

  const isReading = mode === "check" || mode === "preview";
  // The first line of ansible-playbook names the Python that has Ansible's library.
  const run = `program=$(command -v ansible-playbook) || { echo ansible-missing; exit ${isReading ? 0 : 1}; }
python=$(sed -n '1s/^#! *\\([^ ]*python[0-9.]*\\).*/\\1/p' "$program")
LC_ALL=C.UTF-8 exec "\${python:-python3}" -B - "$program" <<'${end}'
${program}
${end}`;
  return { run, shell: "sh", runAs: null, parcel: "none", node: "", payload: null };
}

function renderRunner({ step }: { readonly step: StepText }): string {
  return `${renderStepCall(step, '"$rc_timeout"')}
set -- $?
[ "$1" != 124 ] || rc_fail step-timeout "still running after $rc_timeout seconds"
return "$1"`;
}

const tryRole = defineOperation<{ readonly step: StepText; readonly listing: string }>("try-ansible-role", {
  shell: renderRunner,
  functions: [STEP_FUNCTIONS],
  simulate: (node, { listing }) => {
    node.files.remove(listing);
    return simulateCommand(node, listing, null);
  },
  inverse: () => [],
  runsProgram: true,
});

export function trialListingPath(spec: AnsibleRoleSpec): string {
  return `${stateDirectoryOf(spec)}/trial`;
}

/** Runs the role in check mode, and fails if that reaches a stop. */
export function tryRoleOperation(resource: BoundRole): NodeOperation {
  return tryRole({ step: runnerStep(resource, "trial"), listing: trialListingPath(resource.spec) });
}

const runRole = defineOperation<{
  readonly step: StepText;
  readonly check: string;
  readonly name: string;
  readonly predicted: readonly Unverifiable[];
  /** The keys of the checks in `verify`. */
  readonly verifies: readonly string[];
}>("run-ansible-role", {
  shell: renderRunner,
  functions: [STEP_FUNCTIONS],
  simulate: (node, { check, name, predicted, verifies }) => {
    const failure = simulateCommand(node, name, null);
    const tasks = predicted.map(({ kind, task }) => `${kind}\t${task}`);
    const report = tasks.length === 0 ? "verified 0" : [`claimed ${tasks.length}`, ...tasks].join("\n");
    node.saying.set(check, failure === null ? report : "unfinished");
    if (failure === null) for (const key of verifies) node.passing.add(key);
    return failure;
  },
  inverse: () => RUNS_COMMAND,
  runsProgram: true,
  mayStartServices: true,
});

/**
 * The directory stays in a rollback, because it may hold the handlers that are still due. The last run's list of changes goes
 * first, so that it is never reported for a run that has failed before Ansible started.
 */
export const prepareStateDirectory = defineOperation<{ readonly path: string; readonly changes: string }>(
  "create-ansible-directory",
  {
    shell: ({ path, changes }) =>
      `(umask 077; mkdir -p -- ${quote(path)} && rm -f -- ${quote(changes)}) || rc_fail write-failed`,
    simulate: (node, { path }) => {
      putDirectories(node, path);
      return null;
    },
    inverse: () => [],
  },
);

export function runRoleOperation(resource: BoundRole): NodeOperation {
  const { unchecked } = reviewTasks(resource.files ?? [], resource.spec);
  return runRole({
    step: runnerStep(resource, "apply"),
    check: checkKeyOf(resource.spec),
    name: resource.spec.id,
    predicted: unchecked.map(({ kind, task }) => ({ kind, task: describeTask(task) })),
    verifies: [...verifyChecks(resource).values()].map(({ key }) => key),
  });
}
