import { referencesOf } from "../../desired/edit/referenced-writes.ts";
import { roleFilesDirectory } from "../../desired/layout.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { type ComposeSpec, modelOf } from "../../resources/compose/compose-spec.ts";
import { findStack, presentStack } from "../../resources/compose/find-stack.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { comparedDeclarationsOf } from "../../units/index.ts";
import type { Candidate, ImportContext } from "./import-context.ts";
import { checkDraft, type ImportDraft, type LoadedDraft, loadDraft, withRole } from "./import-draft.ts";
import { compareProject } from "./projects/compare-project.ts";
import type { NodeFiles } from "./projects/node-files.ts";
import { findDifferingContainers, listNames } from "./projects/project-notes.ts";
import { isObstacle, type ProjectObstacle } from "./projects/project-obstacle.ts";
import type { TrackedSource } from "./projects/proposed-stack.ts";
import type { ReadProject } from "./projects/read-project.ts";

/** Finds an existing role that declares exactly what a group of projects runs. Otherwise it says how each such role differs. */
export async function findEqualRole(
  group: readonly Candidate[],
  start: ImportDraft,
  context: ImportContext,
): Promise<EqualRole | { readonly notes: readonly string[] } | ProjectObstacle> {
  const notes: string[] = [];
  for (const role of rolesWithStack(group[0]?.running.name ?? "", context.before)) {
    const equal: EqualRole[] = [];
    for (const candidate of group) {
      const match = await compareWithRole(candidate, role, start, context);
      if (isObstacle(match)) return match;

      if ("differences" in match)
        notes.push(`Not shared with role:${role}, which differs in ${listNames(match.differences)}.`);
      else if (findDifferingContainers(candidate.running, modelOf(match.stack).services, candidate.preview) === null)
        equal.push({ role, draft: match.draft, loaded: match.loaded });
    }
    if (equal[0] !== undefined && equal.length === group.length) return equal[0];
  }
  return { notes: [...new Set(notes)] };
}

interface EqualRole {
  readonly role: string;
  readonly draft: ImportDraft;
  readonly loaded: LoadedDraft;
}

function rolesWithStack(name: string, { state }: LoadedDraft): readonly string[] {
  return [...comparedDeclarationsOf(state).values()].flatMap((unit) =>
    state.roles.has(unit.name) && findStack(unit.resources, name) !== undefined ? unit.name : [],
  );
}

type RoleMatch =
  | { readonly draft: ImportDraft; readonly loaded: LoadedDraft; readonly stack: ComposeSpec }
  | { readonly differences: readonly string[] };

async function compareWithRole(
  { project, tracked }: Candidate,
  role: string,
  start: ImportDraft,
  { run, node, all }: ImportContext,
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
    const stacks = loaded.work.roles.find(({ name }) => name === role)?.resources.map(presentStack) ?? [];
    const further = stacks.find(
      (stack) => stack !== undefined && !all.some(({ running }) => running.name === stack.name),
    );
    if (further !== undefined) return { differences: [`its stack ${further.name}`] };

    const equalFiles = await findEqualFiles(role, project, reference && own, loaded, run);
    return matchLoadedRole(project, role, draft, loaded, node, equalFiles);
  }

  const lacksRole = loaded.diagnostics.some(({ code }) => code === "requires-missing");
  return { differences: [lacksRole ? "the roles that it requires" : "its variables"] };
}

export function matchLoadedRole(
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

/** A reference also ships files that the import does not read, such as those in writable mounts. A check compares them. */
export async function findEqualFiles(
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
