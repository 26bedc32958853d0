import { requireMigrated } from "../../desired/current-files.ts";
import { type EditRequest, NO_CHANGE } from "../../desired/edit/guarded-edit.ts";
import { importedNodeYaml } from "../../desired/edit/imported-node.ts";
import { withFacts } from "../../desired/edit/node-facts.ts";
import { referencesOf } from "../../desired/edit/referenced-writes.ts";
import { knownHostsText } from "../../desired/key-fingerprints.ts";
import { nodeFile, roleManifestPath } from "../../desired/layout.ts";
import { fileDiagnostic } from "../../desired/problem-at.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { recommendCommand } from "../../model/next-step.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import { toValidName } from "../../model/valid-name.ts";
import { pickJsonFields } from "../../output/json/fields.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import { authorityStatus } from "../../plan/status/authority.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { HostKeyScanner } from "../../ports/host-key-scanner.ts";
import type { SecretCipher } from "../../ports/secret-cipher.ts";
import type { NodeFailure } from "../../ports/transport.ts";
import { findStack } from "../../resources/compose/find-stack.ts";
import { machineFacts } from "../../shell/machine-facts.ts";
import { runEdit } from "../../workspace/edit-result.ts";
import { loadState } from "../../workspace/load-state.ts";
import type { Ports, RunFactory } from "../../workspace/ports.ts";
import { validationResult } from "../../workspace/validate.ts";
import { createAccountHint } from "../roster/access/create-account.ts";
import { scanJson, scanMissingKeys, withScannedKeys } from "../roster/nodes/scan-keys.ts";
import type { NodeScan } from "../roster/nodes/scanned-keys.ts";
import {
  checkDraft,
  draftFiles,
  type ImportDraft,
  type LoadedDraft,
  loadDraft,
  unread,
  withWrites,
} from "./import-draft.ts";
import { addEngineRole } from "./import-engine-role.ts";
import { findLeftovers } from "./import-leftovers.ts";
import { importProjects } from "./import-projects.ts";
import { findKnownNode, findSameMachine, refuseSecondNode } from "./known-machine.ts";
import { engineResourcesOf } from "./machine/engine-resources.ts";
import { type ProposedRole, proposedRole, roleWrites } from "./machine/proposed-role.ts";
import { type MachineSurveyResult, surveyMachine } from "./machine/read-machine.ts";
import { type ProjectReadings, readProjects } from "./machine/read-projects.ts";
import { type MachineContext, noteText, reportWorkloads } from "./machine/reported-workloads.ts";
import { findSecrets } from "./projects/find-secrets.ts";
import { isObstacle } from "./projects/project-obstacle.ts";
import { findRunningProjects } from "./projects/running-project.ts";
import type { TrackedFiles } from "./projects/tracked-source.ts";
import { renderBriefImport } from "./report/brief-import.ts";
import { type ImportedNodeAnswer, renderImportedNode } from "./report/imported-node.ts";

export interface ImportedMachine {
  readonly address: string;
  /** The name for the node, or null to use the machine's host name. */
  readonly name: string | null;
  readonly class: string | null;
  /** The role to create, or to compare with if it exists. If null, the role is named after the node. */
  readonly role: string | null;
  readonly port: string | null;
  readonly user: string | null;
  readonly become: string | null;
  readonly jump: string | null;
  /** Whether to import the running Compose projects. */
  readonly stacks: boolean;
  /** The files among which to look for those projects, instead of copying them. */
  readonly sources?: TrackedFiles | undefined;
  readonly generation: number | null;
}

export interface ImportPorts extends Pick<Ports, "repository" | "editor"> {
  /** Runs `work` with connections that trust these host keys. */
  readonly connect: (knownHosts: string, work: (open: RunFactory) => Promise<CommandResult>) => Promise<CommandResult>;
  /** Null unless a missing host key may be trusted on first use. */
  readonly scanner: HostKeyScanner | null;
  readonly cipher: SecretCipher;
  /** Returns the public halves of the controller's key files. */
  readonly publicKeys: () => Promise<readonly string[]>;
}

/**
 * Runs `node import ADDRESS`, which reads a machine and writes a node, an observe-only role, and with `--stacks` a role
 * for each Compose project. It writes all of these or nothing. A node of the roster only gains the projects,
 * and gets its report again.
 */
export async function runImportNode(ports: ImportPorts, wanted: ImportedMachine): Promise<CommandResult> {
  const files = await ports.repository.workingTree();
  requireMigrated(files);

  const known = findKnownNode(files, wanted);
  if (known !== undefined && (wanted.name ?? known.name) !== known.name) return refuseSecondNode(wanted.address, known);
  if (known !== undefined && !wanted.stacks && wanted.role !== null && !known.roles.includes(wanted.role))
    return refuseSecondNode(wanted.address, known, [recommendCommand("node set", known.name, `roles+=${wanted.role}`)]);

  // A placeholder name is used until the machine has reported its host name.
  const node = known?.name ?? wanted.name ?? UNNAMED;
  const writes = known === undefined ? [nodeWrite(wanted, node, null, null)] : [];
  const draft: ImportDraft = { files, node, writes, secrets: new Map() };
  const state = loadState(draftFiles(draft));
  if ("exitCode" in state) return state;

  const scans = ports.scanner === null ? [] : await scanMissingKeys(ports.scanner, draftFiles(draft), [node]);
  const [scan] = scans;
  if (scan !== undefined && "error" in scan)
    return unread("scan-failed", `${wanted.address} was not scanned: ${scan.error}`);

  const trusting = withWrites(draft, withScannedKeys(files, [], scans));
  return ports.connect(knownHostsText(draftFiles(trusting)), async (open) => {
    const imported = await importMachine(trusting, wanted, known !== undefined, open(1), ports);
    if ("exitCode" in imported) return imported;
    const named = scans.map((scan) => ({ ...scan, node: imported.draft.node }));
    return writeImport(imported, named, wanted, ports);
  });
}

const UNNAMED = "new-node";
const NO_GROUP = "server";
const MAX_PROJECTS = 100;

interface FinishedImport {
  readonly draft: ImportDraft;
  readonly answer: Omit<ImportedNodeAnswer, "generation" | "changed" | "scans" | "hasRemote">;
}

async function importMachine(
  start: ImportDraft,
  wanted: ImportedMachine,
  isKnown: boolean,
  run: RunContext,
  { cipher, publicKeys }: ImportPorts,
): Promise<FinishedImport | CommandResult> {
  const first = await loadValidDraft(start, run);
  if ("exitCode" in first) return first;
  const { target, fleet } = first.work;
  run.progress.event({ kind: "begin", task: "ask", nodes: [wanted.address] });
  const machine = await surveyMachine(target, run.transport);
  if (machine.kind === "failure") return loginFailure(machine, target, await publicKeys());
  const same = isKnown ? undefined : await findSameMachine(first, machine, run.transport);
  if (same !== undefined) return refuseSecondNode(wanted.address, same);
  const running = findRunningProjects(machine.workloads.containers ?? []);
  const isManaged = (name: string): boolean => first.work.roles.some(({ resources }) => findStack(resources, name));
  const chosen = wanted.stacks ? running.filter(({ name }) => !isManaged(name)).slice(0, MAX_PROJECTS) : [];
  const readings = await readProjects(chosen, machine.needs.unpublishedImages, target, run.transport);
  if (readings.kind === "failure") return unread(readings.outcome, readings.message);
  const parts = {
    paths: running.flatMap(({ directory, files }) => [directory, ...files]),
    secrets: secretsOf(readings),
  };
  for (const value of parts.secrets) run.secrets.maskAlso?.(value);

  const proposal = proposedRole(machine.survey, machine.facts, parts, machine.needs.writers);
  const names = chosen.map(({ name }) => name);
  const own = isKnown ? null : await addMachine(start, wanted, machine, { proposal, projects: names }, run);
  if (own !== null && "exitCode" in own) return own;
  const before = own === null ? first : await loadValidDraft(own.draft, run);
  if ("exitCode" in before) return before;
  const { networks, updaters, checkouts } = machine.needs;
  const projects = await importProjects(own?.draft ?? start, before, readings, {
    run,
    cipher,
    networks,
    checkouts,
    sources: wanted.sources,
  });
  if ("exitCode" in projects) return projects;
  const after = await loadValidDraft(projects.draft, run);
  if ("exitCode" in after) return after;
  const declared = declaredIds(before, own?.role.name);
  const context = { address: wanted.address, user: target.user, updaters, declared };
  const workloads = reportWorkloads(machine.workloads, projects.reports, context);
  const answer = {
    ...findLeftovers(after, referencesOf(draftFiles(projects.draft)), machine, proposal, workloads),
    name: projects.draft.node,
    hasSources: wanted.sources !== undefined,
    role: own?.role ?? null,
    isForeign: authorityStatus(first.work.node, fleet, machine.facts.authority) === "foreign",
    workloads,
  };
  return { draft: projects.draft, answer };
}

function loginFailure({ outcome, message }: NodeFailure, target: NodeTarget, keys: readonly string[]): CommandResult {
  if (outcome === "sudo-refused") return unread(outcome, message, createAccountHint(target, keys));
  if (outcome === "auth-failed") return unread(outcome, message, "Nothing was written. Name your account with --user.");
  if (outcome === "host-key-unknown") return unread(outcome, message, "Nothing was written. --scan adds that key.");
  return unread(outcome, message);
}

async function loadValidDraft(draft: ImportDraft, run: RunContext): Promise<LoadedDraft | CommandResult> {
  const loaded = await loadDraft(draft, run);
  return "work" in loaded ? loaded : validationResult(null, loaded.diagnostics);
}

function secretsOf({ projects }: ProjectReadings): readonly string[] {
  return projects.flatMap(({ project }) => {
    const found = isObstacle(project) ? project : findSecrets(project);
    return isObstacle(found) ? [] : found.values;
  });
}

function declaredIds({ work }: LoadedDraft, imported: string | undefined): MachineContext["declared"] {
  return new Map(
    work.roles.flatMap(({ name: role, resources }) =>
      resources.map(({ spec }) => [spec.id, { role, status: role === imported ? "observed" : "managed" }] as const),
    ),
  );
}

/** Adds the node and its own role, which is checked against the machine so that it shows no drift. */
async function addMachine(
  start: ImportDraft,
  wanted: ImportedMachine,
  machine: MachineSurveyResult,
  { proposal: whole, projects }: { readonly proposal: ProposedRole; readonly projects: readonly string[] },
  run: RunContext,
): Promise<{ readonly draft: ImportDraft; readonly role: NonNullable<ImportedNodeAnswer["role"]> } | CommandResult> {
  const { files } = start;
  const name = wanted.name ?? toValidName(machine.survey.hostname.split(".")[0] ?? "");
  // A server is often named after its application, whose role then gets that name.
  const role = wanted.role ?? (projects.includes(name) ? `${name}-machine` : name);
  const isShared = wanted.role !== null && files.read(roleManifestPath(role)) !== undefined;

  const taken = [nodeFile(name), ...(isShared ? [] : [roleManifestPath(role)])].find(
    (path) => files.read(path) !== undefined,
  );
  if (taken !== undefined) {
    const message = `${taken} exists already`;
    return refused({ code: "node-exists", message, hint: "choose another name with --name" }, EXIT.failed);
  }

  const engine = engineResourcesOf(whole.resources, machine.needs.engineSources);
  const proposal: ProposedRole = isShared
    ? { resources: [], missed: [] }
    : { ...whole, resources: whole.resources.filter((resource) => !engine.includes(resource)) };

  const named = { ...start, node: name, writes: start.writes.filter(({ path }) => path !== nodeFile(start.node)) };
  const draftWith = (resources: ProposedRole["resources"]): ImportDraft =>
    withWrites(named, [
      nodeWrite(wanted, name, machine, role),
      ...(isShared ? [] : roleWrites(role, `What ${machine.survey.hostname} was when it was taken in.`, resources)),
    ]);
  const loaded = await loadValidDraft(draftWith(proposal.resources), run);
  if ("exitCode" in loaded) return loaded;

  const entries = await checkDraft(loaded, [role], run);
  if ("exitCode" in entries) return entries;

  const differing = entries.map(
    ({ resource, finding }) =>
      ({ what: resource.spec.id, reason: "differs", detail: finding.reasons.join(", ") }) as const,
  );
  const resources = proposal.resources.filter(({ id }) => !differing.some(({ what }) => what === id));

  const declared = declaredIds(loaded, role);
  const hasEngine = engine.some(({ id }) => declared.has(id));
  const added = await addEngineRole(draftWith(resources), hasEngine ? [] : engine, run);
  if ("exitCode" in added) return added;

  return {
    draft: added.draft,
    role: {
      name: role,
      isShared,
      resources,
      engineIds: added.ids,
      engineRole: added.written,
      missed: [...proposal.missed, ...differing],
    },
  };
}

function nodeWrite(
  wanted: ImportedMachine,
  name: string,
  machine: MachineSurveyResult | null,
  role: string | null,
): FileWrite {
  const { address, port, user, jump } = wanted;
  const { id = "", version = "" } = machine?.survey.release ?? {};
  const text = importedNodeYaml({
    name,
    address,
    port,
    user,
    jump,
    os: null,
    class: wanted.class ?? NO_GROUP,
    become: wanted.become ?? (user === "root" ? "none" : null),
    roles: role === null ? [] : [role],
    labels: new Map(id === "" || version === "" ? [] : [[id, version]]),
    vars: new Map(),
  });
  return { path: nodeFile(name), text: machine === null ? text : withFacts(text, machineFacts(machine.facts)) };
}

async function writeImport(
  { draft, answer }: FinishedImport,
  scans: readonly NodeScan[],
  { generation: expected }: ImportedMachine,
  { editor, repository }: ImportPorts,
): Promise<CommandResult> {
  const hasRemote = (await repository.remote()) !== null;
  const edit = (files: DesiredFiles): EditRequest => {
    const edited = draft.writes.find(({ path }) => files.read(path)?.sha256 !== draft.files.read(path)?.sha256);
    if (edited === undefined) return draft.writes.length === 0 ? NO_CHANGE : { writes: draft.writes };
    const problem = { code: "changed-meanwhile", message: "it changed during the import", hint: "Run it again." };
    return { diagnostics: [fileDiagnostic(edited.path, problem)] };
  };
  return runEdit(editor, { generation: expected }, edit, ({ ok, generation, writes, diagnostics }) => {
    if (!ok) return validationResult(generation, diagnostics);

    const changed = writes.map(({ path }) => path);
    return {
      exitCode: EXIT.ok,
      document: {
        ok,
        generation,
        changed,
        node: answer.name,
        resources: [...(answer.role?.resources ?? []).map(({ id }) => id), ...(answer.role?.engineIds ?? [])],
        left_out: (answer.role?.missed ?? answer.undeclared).map((entry) =>
          pickJsonFields(entry, "what", "reason", "detail"),
        ),
        rebuild_lacks: answer.gaps.map((gap) => pickJsonFields(gap, "kind", "name", "detail")),
        workloads: answer.workloads.map((entry) => ({
          ...pickJsonFields(entry, "kind", "name", "status", "role", "reason", "detail"),
          notes: entry.notes.map(noteText),
          next: entry.next,
          commands: entry.commands ?? [],
        })),
        scanned: scans.map(scanJson),
      },
      text: (paint) =>
        (paint.isBrief ? renderBriefImport : renderImportedNode)(
          { ...answer, generation, changed, scans, hasRemote },
          paint,
        ),
    };
  });
}
