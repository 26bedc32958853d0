import { roleFilesDirectory, roleManifestPath } from "../../desired/layout.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { isWithin } from "../../kit/paths.ts";
import { isRepositorySource } from "../../model/desired-paths.ts";
import { formatCommand } from "../../model/next-step.ts";
import { toValidName } from "../../model/valid-name.ts";
import type { CommandResult } from "../../output/result.ts";
import { type AddedStack, addStack, type RoleDraft } from "./add-stack.ts";
import type { Candidate, ImportContext } from "./import-context.ts";
import { checkDraft, draftFiles, type ImportDraft, type LoadedDraft, withWrites } from "./import-draft.ts";
import type { ProjectReading, ProjectReadings } from "./machine/read-projects.ts";
import { isUpdater, type ReportedWorkload } from "./machine/reported-workloads.ts";
import { findEqualRole } from "./match-role.ts";
import { needsOnlyItsFiles } from "./projects/build-contexts.ts";
import { listVendoredPaths, vendorCommandsOf } from "./projects/own-application.ts";
import { groupProjects, nameGroup, sharedPathsOf } from "./projects/project-groups.ts";
import { listNames, summarizeStack } from "./projects/project-notes.ts";
import { isObstacle, type ProjectObstacle } from "./projects/project-obstacle.ts";
import { detachFromProxy } from "./projects/proxy-networks.ts";
import { stackRoleWrites } from "./projects/stack-role.ts";
import { findTrackedSource } from "./projects/tracked-source.ts";

type Progress = Pick<RoleDraft, "draft" | "loaded">;

interface GroupOutcome {
  readonly reports: readonly ReportedWorkload[];
  /** The draft with this group, and what it loads as. It is missing if the group adds nothing. */
  readonly added?: Progress;
  /** Set for a new role that enforces. */
  readonly enforced?: RoleDraft;
}

/**
 * Adds a role to the draft for each project, and one for all projects that share a file. A role that cannot be written
 * leaves the others unaffected.
 */
export async function importProjects(
  start: ImportDraft,
  before: LoadedDraft,
  { node, projects }: ProjectReadings,
  given: Omit<ImportContext, "node" | "all" | "before">,
): Promise<{ readonly draft: ImportDraft; readonly reports: readonly ReportedWorkload[] } | CommandResult> {
  const all = projects.flatMap(({ project }) => (isObstacle(project) ? [] : project));
  const context = { ...given, node, all, before };

  const outcomes: GroupOutcome[] = [];
  const candidates: Candidate[] = [];
  for (const reading of projects) {
    const candidate = toCandidate(reading, start, context);
    if (isObstacle(candidate)) outcomes.push({ reports: [left(reading.running.name, candidate)] });
    else candidates.push(candidate);
  }

  const networks = given.networks.map((network) => detachFromProxy(network, candidates));
  let progress: Progress = { draft: start, loaded: before };
  for (const group of groupProjects(candidates, networks)) {
    const outcome = await importGroup(group, progress, { ...context, networks });
    progress = outcome.added ?? progress;
    outcomes.push(outcome);
  }
  return observeBlockedRoles(outcomes, progress, given.run);
}

/** Checks the new roles, and lets those that could not be applied only observe. */
async function observeBlockedRoles(
  outcomes: readonly GroupOutcome[],
  { draft: start, loaded }: Progress,
  run: RunContext,
): ReturnType<typeof importProjects> {
  const roles = outcomes.map(({ enforced }) => enforced?.role).filter((role) => role !== undefined);
  const entries = roles.length === 0 ? [] : await checkDraft(loaded, roles, run);
  if ("exitCode" in entries) return entries;

  let draft = start;
  const reports = outcomes.flatMap(({ reports: own, enforced }) => {
    const error = entries.find(({ role, finding }) => role.name === enforced?.role && finding.severity === "error");
    if (error === undefined || enforced === undefined) return own;

    draft = withWrites(draft, stackRoleWrites(enforced.role, enforced.members, "observe"));
    const detail = `${error.resource.spec.id} could not be applied: ${error.finding.reasons.join(", ")}`;
    const next = `${formatCommand("check", draft.node, "--diff")}   # correct that, then write mode: enforce in the role`;
    return own.map((imported) => observed(imported, { reason: "blocked", detail, next }));
  });
  return { draft, reports };
}

function toCandidate(
  reading: ProjectReading,
  { files: { repository } }: ImportDraft,
  { sources, node, checkouts }: ImportContext,
): Candidate | ProjectObstacle {
  const { project, running } = reading;
  if (isObstacle(project)) return project;

  const updater = sources && running.containers.find(isUpdater);
  if (updater) return updaterObstacle(updater.name);
  return {
    ...reading,
    project,
    tracked: sources && repository && findTrackedSource(project, node, sources, repository, checkouts),
  };
}

/** A role would start the old tool again after its owner has stopped it, and both would deploy the same files. */
function updaterObstacle(container: string): ProjectObstacle {
  return {
    reason: "updater",
    detail: `its container ${container} deploys or updates stacks, and a role would keep it running`,
    next: "Remove that container. If the project has other services, delete this one from its Compose file, and import again.",
  };
}

async function importGroup(
  group: readonly Candidate[],
  start: Progress,
  context: ImportContext,
): Promise<GroupOutcome> {
  for (const { running, misread } of group) if (misread !== null) return leaveGroup(group, left(running.name, misread));

  const equal = await findEqualRole(group, start.draft, context);
  if (isObstacle(equal)) return { reports: group.map(({ running }) => left(running.name, equal)) };
  if ("role" in equal) {
    const reports = group.map(({ running }) =>
      report(running.name, "shared", equal.role, "it equals this role's stack"),
    );
    return { reports, added: equal };
  }

  const outcome = await writeRole(group, start, context);
  return { ...outcome, reports: outcome.reports.map((own) => ({ ...own, notes: [...equal.notes, ...own.notes] })) };
}

async function writeRole(group: readonly Candidate[], start: Progress, context: ImportContext): Promise<GroupOutcome> {
  const role = chooseRoleName(nameGroup(group), start.draft);
  if (typeof role !== "string") return { reports: group.map(({ running }) => left(running.name, role)) };

  let written: RoleDraft = { draft: start.draft, loaded: start.loaded, role, members: [] };
  const reports: ReportedWorkload[] = [];
  for (const candidate of group) {
    const added = await addStack(candidate, written, context);
    if (isObstacle(added)) return leaveGroup(group, reportLeftProject(candidate, role, added));
    written = { role, members: [...written.members, added], draft: added.draft, loaded: added.loaded };
    reports.push(reportAddedStack(candidate, added, group));
  }

  const differing = reports.find(({ status }) => status === "observed");
  const draft = withWrites(written.draft, stackRoleWrites(role, written.members, differing ? "observe" : "enforce"));
  const added = { draft, loaded: written.loaded };
  if (differing === undefined) return { reports, added, enforced: written };

  const waiting = waitForSibling(group, differing);
  return { added, reports: reports.map((own) => (own.status === "observed" ? own : observed(own, waiting))) };
}

/** A role's directory may already have the application that was vendored for it. */
function chooseRoleName(name: string, draft: ImportDraft): string | ProjectObstacle {
  const vendored = new Set(listVendoredPaths(draft.files));
  const paths = draftFiles(draft).paths.filter((path) => !vendored.has(path));
  const isFree = (role: string): boolean =>
    !paths.some((path) => path === roleManifestPath(role) || path.startsWith(roleFilesDirectory(role)));

  const role = [name, `${name}-${draft.node}`].map(toValidName).find(isFree);
  const detail = `the roles ${name} and ${name}-${draft.node} exist already`;
  return role ?? { reason: "invalid", detail, next: "Rename or delete one. Then import again." };
}

function reportAddedStack(
  { project, checkouts }: Candidate,
  { stack, notes, differing }: AddedStack,
  group: readonly Candidate[],
): ReportedWorkload {
  const others = group.map(({ running }) => running.name).filter((name) => name !== stack.name);
  const sharing = `Shares its role with ${listNames(others)}, because of ${listNames(sharedPathsOf(group))}. They fail and go back together.`;

  const followed = isRepositorySource(stack.tracked?.source) ? [] : checkouts;
  const commands = followed.flatMap((checkout) => {
    const { add, update } = vendorCommandsOf(checkout, project, stack.role);
    const release = `${update}   # for each release; then commit, push and reconcile`;
    return stack.tracked === undefined ? [`${add}   # once, to follow its repository`, release] : release;
  });

  const imported = {
    ...report(stack.name, "imported", stack.role, summarizeStack(stack)),
    notes: others.length === 0 ? notes : [sharing, ...notes],
    commands,
  };
  return differing === null ? imported : observed(imported, differing);
}

/** A build context that cannot be copied from the node can come from its own repository. */
function reportLeftProject(
  { project, checkouts }: Candidate,
  role: string,
  obstacle: ProjectObstacle,
): ReportedWorkload {
  const plain = left(project.running.name, obstacle);
  const canVendor = project.builds.some(
    (build) => needsOnlyItsFiles(build) && checkouts.some(({ path }) => isWithin(build.path, path)),
  );
  if (obstacle.reason !== "build" || !canVendor) return plain;

  const commands = checkouts.map((checkout) => vendorCommandsOf(checkout, project, role).add);
  return { ...plain, next: "Copy it from its repository, as follows. Then import again.", commands };
}

/** A role of the other projects would own the shared file, and so keep this one from ever being imported. */
function leaveGroup(group: readonly Candidate[], cause: ReportedWorkload): GroupOutcome {
  const waiting = waitForSibling(group, cause);
  return { reports: group.map(({ running: { name } }) => (name === cause.name ? cause : left(name, waiting))) };
}

function waitForSibling(group: readonly Candidate[], { name }: ReportedWorkload): ProjectObstacle {
  const detail = `it needs the same role as ${name}, because of ${listNames(sharedPathsOf(group))}`;
  return { reason: "shared-file", detail, next: `Follow the advice for ${name}.` };
}

function report(
  name: string,
  status: ReportedWorkload["status"],
  role: string | null,
  detail: string,
): ReportedWorkload {
  return { kind: "project", name, status, role, reason: null, detail, notes: [], next: "" };
}

function left(name: string, { reason, detail, next }: ProjectObstacle): ReportedWorkload {
  return { ...report(name, "left", null, detail), reason, next };
}

function observed(imported: ReportedWorkload, { reason, detail, next }: ProjectObstacle): ReportedWorkload {
  return { ...imported, status: "observed", reason, detail, notes: [imported.detail, ...imported.notes], next };
}
