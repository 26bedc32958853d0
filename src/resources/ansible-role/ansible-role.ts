import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import type { ReportedFields } from "../../simulation/from-report.ts";
import { asReportedFields } from "../../simulation/from-report.ts";
import type { MemoryNode } from "../../simulation/memory-node.ts";
import { displaySecretMarks } from "../../templates/jinja/secret-marks.ts";
import type { Action, CompareContext, ResourceFinding, ReviewableScript } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { maySiblingInstall } from "../earlier-installs.ts";
import { warningFinding } from "../not-in-force.ts";
import type { ResourceType } from "../resource-type.ts";
import { scriptWrites } from "../script-writes.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { analyzeRole, describeTask } from "./analyze-role.ts";
import { ANSIBLE_ROLE_DOCS } from "./ansible-role-docs.ts";
import { type AnsibleRoleSpec, ansibleRoleSchema } from "./ansible-role-spec.ts";
import { describeChangedTasks, parseTaskLines, readPreview } from "./changed-tasks.ts";
import { largeFiles, packRole, sourcesOf } from "./pack-role.ts";
import { findReadVariables } from "./read-variables.ts";
import { reviewTasks } from "./review-tasks.ts";
import { roleProblems } from "./role-problems.ts";
import {
  applyTimeoutMs,
  type BoundRole,
  changesPathOf,
  checkKeyOf,
  checkQueryOf,
  prepareStateDirectory,
  previewQueryOf,
  runRoleOperation,
  stateDirectoryOf,
  trialListingPath,
  trialTimeoutMs,
  tryRoleOperation,
} from "./run-ansible.ts";
import { describeUnverifiable, isUnverifiableKind, type Unverifiable } from "./unverifiable.ts";
import { findFailingEntries, verifyChecks, verifyKeyOf, verifyScripts } from "./verify-checks.ts";

/** The `ansible_role` resource type, which runs an unmodified Ansible role on the node and reads it back in check mode. */
export const ansibleRole: ResourceType<AnsibleRoleSpec> = {
  type: "ansible_role",
  summary: "An unmodified Ansible role, which runs on the node and is read back in check mode.",
  query:
    "sha256sum of the role that last ran; if that is the declared one, `ansible-playbook --check`; the exit status of each verify",
  docs: ANSIBLE_ROLE_DOCS,
  schema: ansibleRoleSchema,
  templating: { typedKeys: ["vars", "params", "hosts", "secret_files"], readVariables: findReadVariables },
  packing: { sources: sourcesOf, pack: packRole, sourceKeys: ["dependencies", "playbook_dir", "project_dir"] },
  problems: roleProblems,
  assets: (spec) => [`ansible-role:${spec.directory}`],
  stands: () => true,
  removal: () => "stays",
  // A template or a variable decides what a task writes, so every change of the role counts for the paths that it names.
  writes: ({ spec, files = [], content }) =>
    scriptWrites(`${content?.sha256}\n${analyzeRole(reviewTasks(files, spec).copy).taskText.replaceAll(",", " ")}`),
  describe: () => "an Ansible role: its effects, including changes of access, are not listed and cannot be rolled back",
  queries: (spec, _secrets, resource = { role: "", spec, content: null }) => ({
    ...NO_QUERIES,
    paths: [{ path: listingPath(spec), hash: true, entries: false }],
    texts: [changesPathOf(spec)],
    checks: [checkQueryOf(resource), ...verifyChecks(resource).values()],
  }),
  observe: (resource, facts) => {
    const failing = findFailingEntries(resource, facts) ?? [];
    return {
      copied: (facts.paths.get(listingPath(resource.spec))?.found ?? null) !== null,
      check: readCheck(resource.spec, facts).status,
      ...(failing.length > 0 && { failing }),
    };
  },
  compare,
  actions,
  unverified: {
    why: ({ spec }, facts) => {
      const { status, tasks, count } = readCheck(spec, facts);
      return status === "claimed" ? `${spec.id}: ${describeUnverifiable(tasks, count)}` : null;
    },
    predict: ({ spec, files = [] }) => {
      const { unchecked } = reviewTasks(files, spec);
      const tasks = unchecked.map(({ kind, task }) => ({ kind, task: describeTask(task) }));
      return tasks.length === 0 ? null : `${spec.id}: ${describeUnverifiable(tasks, tasks.length)}`;
    },
  },
  preview: { query: previewQueryOf, read: readPreview },
  reporting: { changes: describeChangedTasks },
  sideEffects: { mayCreateAnything: true, areUnknown: true },
  content: { source: ({ source }) => source },
  sequence: { guards: true, readsEarlier: () => true },
  rollback: { whyIrreversible: (_spec, _earlier, isChanged) => (isChanged ? "ran an Ansible role" : null) },
  binding: {
    bind: (resource, { node }): BoundRole => ({ ...resource, node: { name: node.name, address: node.address } }),
  },
  scripts: {
    runs,
    auditChecks: (spec) =>
      Object.fromEntries(verifyScripts(spec).map(([entry, script]) => [`verify.${entry}`, displaySecretMarks(script)])),
  },
  diff: { path: listingPath, content: ({ content }) => content },
  simulation: { replay },
};

function replay(node: MemoryNode, declared: ReportedFields, observed: ReportedFields | null): void {
  const failing: readonly unknown[] = Array.isArray(observed?.failing) ? observed.failing : [];
  for (const entry of failing) node.passing.delete(verifyKeyOf(asReportedFields(declared.verify)[String(entry)]));
  if (failing.length > 0 && (observed?.check === "verified" || observed?.check === "claimed")) return;

  const hasRun = observed?.copied !== false && observed?.check !== "unfinished";
  node.saying.set(checkKeyOf(declared as unknown as AnsibleRoleSpec), hasRun ? "drift 0" : "unfinished");
}

function listingPath(spec: AnsibleRoleSpec): string {
  return `${stateDirectoryOf(spec)}/role`;
}

/** The digest makes each version of the role another command, which a review must have seen. */
function runs(spec: AnsibleRoleSpec): readonly ReviewableScript[] {
  const { name, sha256 = "", skip = [] } = spec;
  const { on_node: onNode = [], ...inCheckMode } = spec.allow ?? {};
  const departures = [
    ...skip.map((task) => `# Skips the task ${JSON.stringify(task)}.`),
    ...onNode.map((task) => `# Runs the task ${JSON.stringify(task)} on the node, instead of the controller.`),
  ];
  const consents = Object.entries(inCheckMode).flatMap(([kind, names = []]) =>
    names.map((name) => `# Check mode really runs the ${kind.slice(0, -1)} ${JSON.stringify(name)}.`),
  );
  const role = `the role ${name} (sha256:${sha256.slice(0, 12)})`;

  return [
    {
      step: "apply",
      text: [
        `ansible-playbook # ${role}; its effects, including changes of access, are not listed`,
        ...departures,
      ].join("\n"),
      as: "root",
    },
    {
      step: "verify",
      text: [`ansible-playbook --check # ${role}, also in every audit`, ...consents].join("\n"),
      as: "root",
    },
    ...verifyScripts(spec).map(([, text]) => ({ step: "verify", text, as: "root" }) as const),
  ];
}

interface CheckReport {
  readonly status: string;
  readonly detail: string;
  /** Some of the `count` tasks that the status is about. */
  readonly tasks: readonly Unverifiable[];
  readonly count: number;
}

const STATUSES = [
  ...["verified", "claimed", "drift", "role-changed", "unfinished", "timed-out"],
  ...["ansible-missing", "ansible-broken", "collection-missing", "needs-other-machine"],
];
const STATUS = new RegExp(`^(${STATUSES.join("|")})(?: (.*))?$`);

function readCheck(spec: AnsibleRoleSpec, facts: NodeFacts): CheckReport {
  const result = facts.checks.get(checkKeyOf(spec));
  const without = (status: string): CheckReport => ({ status, detail: "", tasks: [], count: 0 });
  if (result?.kind !== "ran") return without("not-observed");
  if (result.exit === 124) return without("timed-out");
  // This is how a simulated node answers before the role has run.
  if (result.output === "" && result.exit === 1) return without("unfinished");

  const lines = result.output.split("\n");
  const [, status, detail = ""] = lines.map((line) => STATUS.exec(line)).find((match) => match !== null) ?? [];
  if (status === undefined || result.exit !== 0) return without("ansible-broken");

  const tasks = parseTaskLines(result.output).flatMap(({ kind, task }) =>
    isUnverifiableKind(kind) ? { kind, task } : [],
  );
  return { status, detail, tasks, count: Number(detail) || 0 };
}

function compare(resource: BoundRole, facts: NodeFacts, context: CompareContext): ResourceFinding | null {
  const { spec, content } = resource;
  const { status, detail, tasks, count } = readCheck(spec, facts);
  const isMissing = status === "ansible-missing" || status === "collection-missing";
  if (isMissing && !mayInstallAnsible(context)) return unsatisfiableFinding(status, ...(detail === "" ? [] : [detail]));
  if (status === "ansible-broken") return unsatisfiableFinding(status);

  const listing = facts.paths.get(listingPath(spec))?.found ?? null;
  if (listing === null) return driftFinding("run", ["has-not-run"]);
  if (listing.sha256 !== content?.sha256 || status === "role-changed") return driftFinding("run", ["role-changed"]);
  if (status === "verified") return compareVerify(resource, facts);
  if (status === "claimed")
    return compareVerify(resource, facts) ?? warningFinding("not-verifiable", describeUnverifiable(tasks, count));
  if (status === "drift") return driftFinding("run", ["tasks-differ", ...tasks.map(({ task }) => task)]);
  if (status === "unfinished" || isMissing) return driftFinding("run", ["has-not-run"]);
  return unsatisfiableFinding(status, ...(detail === "" ? [] : [detail]));
}

function compareVerify(resource: BoundRole, facts: NodeFacts): ResourceFinding | null {
  const failing = findFailingEntries(resource, facts);
  if (failing === null) return unsatisfiableFinding("not-observed");
  if (failing.length === 0) return null;
  return driftFinding("run", ["verify-fails", ...failing.map((entry) => JSON.stringify(entry))]);
}

/** Returns whether an earlier package, archive or command is about to change, and so may bring what is missing. */
function mayInstallAnsible(context: CompareContext): boolean {
  return (
    [...context.changing].some((asset) => /^(package|unpacked|created):/.test(asset)) || maySiblingInstall(context)
  );
}

function actions(resource: BoundRole, { verb }: ResourceFinding): readonly Action[] {
  const { spec, files = [] } = resource;
  const operations = [...copyRole(resource, listingPath(spec)), runRoleOperation(resource)];
  const run = { name: verb, operations, timeoutMs: applyTimeoutMs(spec), undo: null };
  if (reviewTasks(files, spec).stops.length === 0) return [run];

  // A trial leaves nothing to undo, so the rest of the change can still be rolled back if it fails.
  const trial = [...copyRole(resource, trialListingPath(spec)), tryRoleOperation(resource)];
  return [{ name: "check", operations: trial, timeoutMs: trialTimeoutMs(spec), undo: [], isTrial: true }, run];
}

function copyRole({ role, spec, content, files = [] }: BoundRole, listing: string): readonly NodeOperation[] {
  if (content === null) throw new Error(`${spec.id} of role ${role} was not packed`);

  const directory = stateDirectoryOf(spec);
  const owned = { owner: "root", group: "root" };
  const large = new Map(largeFiles(files).map((file) => [`${directory}/${file.content.sha256}`, file.content]));
  return [
    prepareStateDirectory({ path: directory, changes: changesPathOf(spec) }),
    ...[...large, [listing, content] as const].map(
      ([path, written]) => ({ do: "write-file", path, content: written, mode: "0600", ...owned }) as const,
    ),
  ];
}
