import type { CommandResult } from "../../../commands/result.ts";
import { recipientsOf } from "../../../commands/secrets/secret.ts";
import { toValidName } from "../../../desired/edit/imported-node.ts";
import { referencesOf } from "../../../desired/edit/referenced-writes.ts";
import { roleFilesDirectory, roleManifestPath } from "../../../desired/layout.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import type { Diagnostic } from "../../../kit/diagnostic.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { FoundNetwork } from "../../../model/node/rebuild-needs.ts";
import { secretFile } from "../../../model/secret/managed-secret.ts";
import type { SecretCipher } from "../../../ports/secret-cipher.ts";
import { type ComposeSpec, modelOf } from "../../../resources/compose/compose-spec.ts";
import { findStack } from "../../../resources/compose/find-stack.ts";
import { secretRefsOf } from "../../../resources/marked-secrets.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import { declarationsOf } from "../../../units/index.ts";
import type { ProjectReading, ProjectReadings } from "../engine/read-projects.ts";
import { compareProject } from "../projects/compare-project.ts";
import { findSecrets } from "../projects/find-secrets.ts";
import type { NodeFiles } from "../projects/node-files.ts";
import {
  buildNotes,
  findBuildObstacle,
  findDifferingContainers,
  listNames,
  stackNotes,
  summarizeStack,
} from "../projects/project-notes.ts";
import { isObstacle, type ProjectObstacle } from "../projects/project-obstacle.ts";
import { type ProposedStack, proposeStack, type TrackedSource } from "../projects/proposed-stack.ts";
import type { ReadProject } from "../projects/read-project.ts";
import { findStackNeeds, NO_NEEDS, networksNamedBy } from "../projects/stack-needs.ts";
import { type StackFindings, stackRoleWrites, toStackFindings } from "../projects/stack-role.ts";
import {
  findTrackedSource,
  type TrackedFiles,
  withoutTrackedSecrets,
  withTrackedSource,
} from "../projects/tracked-source.ts";
import { isUpdater, type ReportedWorkload } from "../reported-workloads.ts";
import {
  checkDraft,
  draftFiles,
  type ImportDraft,
  type LoadedDraft,
  loadDraft,
  withRole,
  withWrites,
} from "./import-draft.ts";

interface ImportContext {
  readonly run: RunContext;
  readonly cipher: SecretCipher;
  readonly node: NodeFiles;
  readonly networks: readonly FoundNetwork[];
  readonly checkouts: readonly string[];
  readonly sources: TrackedFiles | undefined;
  /** All projects that could be read. */
  readonly all: readonly ReadProject[];
  /** The fleet before any project is added. */
  readonly before: LoadedDraft;
}

interface ProjectOutcome {
  readonly report: ReportedWorkload;
  /** The draft with this project, and what it loads as. They are missing if the project adds nothing. */
  readonly added?: { readonly draft: ImportDraft; readonly loaded: LoadedDraft };
  /** Set for a new role. */
  readonly written?: { readonly stack: ProposedStack; readonly findings: StackFindings };
}

/** Adds a role for each project to the draft. A project that cannot be imported leaves the others unaffected. */
export async function importProjects(
  start: ImportDraft,
  before: LoadedDraft,
  { node, projects }: ProjectReadings,
  given: Omit<ImportContext, "node" | "all" | "before">,
): Promise<{ readonly draft: ImportDraft; readonly reports: readonly ReportedWorkload[] } | CommandResult> {
  const { run, networks } = given;
  const outcomes: ProjectOutcome[] = [];
  let draft = start;
  let loaded = before;

  const all = projects.flatMap(({ project }) => (isObstacle(project) ? [] : project));
  for (const reading of withNetworkCreatorsFirst(projects, networks)) {
    const outcome = await importProject(reading, draft, { ...given, node, all, before });
    ({ draft, loaded } = outcome.added ?? { draft, loaded });
    outcomes.push(outcome);
  }

  const enforced = outcomes.flatMap(
    ({ report, written }) => (report.status === "imported" && written?.stack.role) || [],
  );
  const entries = enforced.length === 0 ? [] : await checkDraft(loaded, enforced, run);
  if ("exitCode" in entries) return entries;

  const reports = outcomes.map(({ report, written }) => {
    const error = entries.find(({ role, finding }) => role.name === report.role && finding.severity === "error");
    if (error === undefined || written === undefined) return report;
    draft = withWrites(draft, stackRoleWrites(written.stack, { ...written.findings, mode: "observe" }));
    return observed(report, {
      reason: "blocked",
      detail: `${error.resource.spec.id} could not be applied: ${error.finding.reasons.join(", ")}`,
      next: `${formatCommand("check", draft.node, "--diff")}   # correct that, then write mode: enforce in the role`,
    });
  });
  return { draft, reports };
}

/** A project that joins the network of another requires that one's role, which must exist by then. */
function withNetworkCreatorsFirst(
  readings: readonly ProjectReading[],
  networks: readonly FoundNetwork[],
): readonly ProjectReading[] {
  const seen = new Set<ProjectReading>();
  const ordered = [] as ProjectReading[];
  const visit = (reading: ProjectReading): void => {
    if (seen.has(reading)) return;
    seen.add(reading);
    const named = isObstacle(reading.project) ? [] : networksNamedBy(reading.project);
    const creators = networks.flatMap(({ name, project }) => (named.includes(name) ? project : []));
    readings.filter(({ running }) => creators.includes(running.name)).forEach(visit);
    ordered.push(reading);
  };
  readings.forEach(visit);
  return ordered;
}

async function importProject(
  { running: { name }, project, misread, preview }: ProjectReading,
  draft: ImportDraft,
  context: ImportContext,
): Promise<ProjectOutcome> {
  if (isObstacle(project)) return left(name, project);
  if (misread !== null) return left(name, misread);

  const { sources, node, checkouts } = context;
  const { repository } = draft.files;
  const updater = sources && project.running.containers.find(isUpdater);
  if (updater) return left(name, updaterObstacle(updater.name));
  const tracked = sources && repository && findTrackedSource(project, node, sources, repository, checkouts);

  const notes: string[] = [];
  for (const role of rolesWithStack(name, context.before)) {
    const match = await compareWithRole(project, role, draft, context, tracked);
    if (isObstacle(match)) return left(name, match);
    if ("differences" in match)
      notes.push(`Not shared with role:${role}, which differs in ${listNames(match.differences)}.`);
    else if (findDifferingContainers(project.running, modelOf(match.stack).services, preview) === null)
      return { report: report(name, "shared", role, "it equals this role's stack"), added: match };
  }
  const outcome = await writeReferenceOrCopy(project, preview, draft, context, tracked);
  return { ...outcome, report: { ...outcome.report, notes: [...notes, ...outcome.report.notes] } };
}

/** A role would start the old tool again after its owner has stopped it, and both would deploy the same files. */
function updaterObstacle(container: string): ProjectObstacle {
  return {
    reason: "updater",
    detail: `its container ${container} deploys or updates stacks, and a role would keep it running`,
    next: "Remove that container. If the project has other services, delete this one from its Compose file, and import again.",
  };
}

/** A project's directory among `--sources`, or why it has none. It is undefined without that flag. */
type SourceSearch = TrackedSource | string | undefined;

function rolesWithStack(name: string, { state }: LoadedDraft): readonly string[] {
  return [...declarationsOf(state).values()].flatMap((unit) =>
    state.roles.has(unit.name) && findStack(unit.resources, name) !== undefined ? unit.name : [],
  );
}

type RoleMatch =
  | { readonly draft: ImportDraft; readonly loaded: LoadedDraft; readonly stack: ComposeSpec }
  | { readonly differences: readonly string[] };

async function compareWithRole(
  project: ReadProject,
  role: string,
  start: ImportDraft,
  { run, node }: ImportContext,
  tracked: SourceSearch,
): Promise<RoleMatch | ProjectObstacle> {
  // If twins shared a role, one machine would get the edits of the other's directory, and miss its own.
  const listed = roleFilesDirectory(role) + project.running.name;
  const reference = referencesOf(start.files).find((candidate) => candidate.listed === listed);
  const own = typeof tracked === "object" ? tracked : undefined;
  if (reference !== undefined && tracked !== undefined && own?.source !== `/${reference.source}`)
    return { differences: [`its source (/${reference.source})`] };

  const draft = withRole(start, role);
  const loaded = await loadDraft(draft, run);
  if ("work" in loaded) {
    const equalFiles = await findEqualFiles(role, project, reference && own, loaded, run);
    return matchLoadedRole(project, role, draft, loaded, node, equalFiles);
  }

  const lacksRole = loaded.diagnostics.some(({ code }) => code === "requires-missing");
  return { differences: [lacksRole ? "the roles that it requires" : "its variables"] };
}

function matchLoadedRole(
  project: ReadProject,
  role: string,
  draft: ImportDraft,
  loaded: LoadedDraft,
  node: NodeFiles,
  equalFiles: readonly string[],
): RoleMatch | ProjectObstacle {
  const resources = loaded.work.roles.find(({ name }) => name === role)?.resources ?? [];
  const stack = findStack(resources, project.running.name);
  if (stack === undefined) return { differences: ["the nodes that get its stack"] };
  if (resources.flatMap(secretRefsOf).some((reference) => loaded.secrets.valueOf(reference) === null))
    return {
      reason: "no-key",
      detail: `it cannot be compared with role:${role} without that role's secrets`,
      next: "Set ROLLCALL_AGE_KEY_FILE. Then import again.",
    };

  const differences = compareProject(project, node, stack, resources, loaded.secrets).filter(
    (name) => !equalFiles.includes(name),
  );
  return differences.length > 0 ? { differences } : { draft, loaded, stack };
}

/** Writes a role that references the project's files, or else one with a copy of them, and says why. */
async function writeReferenceOrCopy(
  project: ReadProject,
  preview: readonly string[] | null,
  draft: ImportDraft,
  context: ImportContext,
  tracked: SourceSearch,
): Promise<ProjectOutcome> {
  if (tracked === undefined) return writeRole(project, preview, draft, context);

  const referenced = typeof tracked === "string" ? null : await writeRole(project, preview, draft, context, tracked);
  if (referenced?.added !== undefined) return referenced;

  const copied = await writeRole(project, preview, draft, context);
  if (copied.added === undefined) return copied;
  const note = `Copied, because ${referenced?.report.detail ?? tracked}. Only the copy is deployed, until you replace it with source: /PATH.`;
  return { ...copied, report: { ...copied.report, notes: [note, ...copied.report.notes] } };
}

async function writeRole(
  project: ReadProject,
  preview: readonly string[] | null,
  start: ImportDraft,
  context: ImportContext,
  tracked?: TrackedSource,
): Promise<ProjectOutcome> {
  const { name } = project.running;
  const found = findSecrets(project);
  if (isObstacle(found)) return left(name, found);
  const unbuildable = findBuildObstacle(project, found.values);
  if (unbuildable !== null) return left(name, unbuildable);

  const files = draftFiles(start);
  const isFree = (role: string): boolean =>
    !files.paths.some((path) => path === roleManifestPath(role) || path.startsWith(roleFilesDirectory(role)));
  const role = [name, `${name}-${start.node}`].map(toValidName).find(isFree);
  if (role === undefined) {
    const detail = `the roles ${name} and ${name}-${start.node} exist already`;
    return left(name, { reason: "invalid", detail, next: "Rename or delete one. Then import again." });
  }

  const secrets = tracked === undefined ? found : withoutTrackedSecrets(found, project, tracked);
  const proposed = proposeStack(
    project,
    secrets,
    role,
    context.node,
    (secret) => files.read(secretFile(secret)) !== undefined,
  );
  const stack = tracked === undefined ? proposed : withTrackedSource(proposed, tracked);
  return addStack({ project, preview, stack, guessable: found.guessable }, start, context);
}

interface Proposal {
  readonly project: ReadProject;
  readonly preview: readonly string[] | null;
  readonly stack: ProposedStack;
  readonly guessable: readonly string[];
}

/** Adds a proposed role to the draft, if it is valid and reproduces the project. */
async function addStack(
  { project, preview, stack, guessable }: Proposal,
  start: ImportDraft,
  { run, cipher, node, networks, all, before }: ImportContext,
): Promise<ProjectOutcome> {
  const { name, role } = stack;
  const unchecked = { ...NO_NEEDS, mode: "enforce", databases: [], otherStorage: [] } as const;
  const draft = withRole(withWrites(await withSecrets(start, stack, cipher), stackRoleWrites(stack, unchecked)), role);
  const loaded = await loadDraft(draft, run);
  const own = loaded.diagnostics.filter(
    (diagnostic) => !before.diagnostics.some((old) => isSameDiagnostic(old, diagnostic)),
  );
  const error = own.find(({ severity }) => severity === "error") ?? own.find(({ isErrorIfNew }) => isErrorIfNew);
  if (error !== undefined || !("work" in loaded)) return left(name, invalidStackObstacle(stack, error));
  const equalFiles = await findEqualFiles(role, project, stack.tracked, loaded, run);
  const match = matchLoadedRole(project, role, draft, loaded, node, equalFiles);
  if (!("stack" in match)) return left(name, isObstacle(match) ? match : unfaithfulObstacle(stack, match.differences));

  const { services } = modelOf(match.stack);
  const differing = findDifferingContainers(project.running, services, preview);
  const needs = findStackNeeds(match.stack, loaded.work.roles, networks, all);
  const findings = toStackFindings(services, needs, differing === null ? "enforce" : "observe");
  const warnings = own.flatMap(({ code, message }) => (code === "compose-unsupported" ? `Warning: ${message}.` : []));
  const unshipped = own
    .filter(({ code }) => code === "mount-unshipped")
    .map(({ message, hint }) => `Warning: ${message}. ${hint}`);
  const notes = [...stackNotes(stack, findings, guessable), ...buildNotes(project), ...warnings, ...unshipped];
  const imported = { ...report(name, "imported", role, summarizeStack(stack)), notes };
  return {
    report: differing === null ? imported : observed(imported, differing),
    added: { draft: withWrites(draft, stackRoleWrites(stack, findings)), loaded },
    written: { stack, findings },
  };
}

/** A reference also ships files that the import does not read, such as those in writable mounts. A check compares them. */
async function findEqualFiles(
  role: string,
  { running: { directory } }: ReadProject,
  tracked: TrackedSource | undefined,
  loaded: LoadedDraft,
  run: RunContext,
): Promise<readonly string[]> {
  if (tracked === undefined) return [];
  const entries = await checkDraft(loaded, [role], run);
  if ("exitCode" in entries) return [];
  const differing = new Set(entries.map(({ resource }) => declaredPath(resource)));
  const declared = new Set(loaded.work.roles.find(({ name }) => name === role)?.resources.map(declaredPath));
  const isEqual = (path: string): boolean => declared.has(path) && !differing.has(path);
  return [...tracked.files.keys()].filter((name) => isEqual(`${directory}/${name}`));
}

async function withSecrets(draft: ImportDraft, { secrets }: ProposedStack, cipher: SecretCipher): Promise<ImportDraft> {
  const recipients = secrets.size === 0 ? [] : recipientsOf(draft.files);
  const writes = await Promise.all(
    [...secrets].map(async ([name, value]) => ({
      path: secretFile(name),
      text: await cipher.encrypt(value, recipients),
    })),
  );
  return { ...withWrites(draft, writes), secrets: new Map([...draft.secrets, ...secrets]) };
}

function isSameDiagnostic(one: Diagnostic, other: Diagnostic): boolean {
  return one.code === other.code && one.file === other.file && one.message === other.message;
}

/** Points at the file on the node, since the one in the repository is not written. */
function invalidStackObstacle({ role, name, directory }: ProposedStack, error?: Diagnostic): ProjectObstacle {
  if (error === undefined) throw new Error(`the role ${role} is invalid without an error`);
  if (error.code === "conflicting-resources") {
    const next = `Move this one to a directory of its own, with its data, and start it there with -p ${name}. Then import again.`;
    return { reason: "invalid", detail: `another project or role uses ${directory} too: ${error.message}`, next };
  }
  const source = `${roleFilesDirectory(role)}${name}`;
  const place = error.file.startsWith(`${source}/`) ? `${directory}${error.file.slice(source.length)}: ` : "";
  const key = place !== "" && error.key !== "" ? `${error.key}: ` : "";
  return { reason: "invalid", detail: `${place}${key}${error.message}`, next: `${error.hint} Then import again.` };
}

function unfaithfulObstacle({ tracked }: ProposedStack, differences: readonly string[]): ProjectObstacle {
  const names = listNames(differences);
  const detail = tracked
    ? `${tracked.source} differs from the node in ${names}`
    : `a role would not reproduce ${names}`;
  return { reason: "invalid", detail, next: "Write its role by hand; see rollcall manual compose" };
}

function report(
  name: string,
  status: ReportedWorkload["status"],
  role: string | null,
  detail: string,
): ReportedWorkload {
  return { kind: "project", name, status, role, reason: null, detail, notes: [], next: "" };
}

function left(name: string, { reason, detail, next }: ProjectObstacle): ProjectOutcome {
  return { report: { ...report(name, "left", null, detail), reason, next } };
}

function observed(imported: ReportedWorkload, { reason, detail, next }: ProjectObstacle): ReportedWorkload {
  return { ...imported, status: "observed", reason, detail, notes: [imported.detail, ...imported.notes], next };
}
