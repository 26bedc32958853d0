import { roleManifestPath } from "../../desired/layout.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { toValidName } from "../../model/valid-name.ts";
import type { CommandResult } from "../../output/result.ts";
import { checkDraft, draftFiles, type ImportDraft, loadDraft, withRole, withWrites } from "./import-draft.ts";
import { type ProposedResource, roleWrites } from "./machine/proposed-role.ts";

const ENGINE_ROLE = "docker-engine";

/**
 * Gives Docker's resources a role of their own, which stacks can require. Machines with the same engine share it.
 * It enforces, so that a new machine gets Docker. `ids` are its resources, and `written` is its name if it is new.
 */
export async function addEngineRole(
  start: ImportDraft,
  resources: readonly ProposedResource[],
  run: RunContext,
): Promise<
  { readonly draft: ImportDraft; readonly ids: readonly string[]; readonly written?: string } | CommandResult
> {
  const exists = (role: string): boolean => draftFiles(start).read(roleManifestPath(role)) !== undefined;
  const unchanged = { draft: start, ids: [] };
  if (resources.length === 0) return unchanged;

  if (exists(ENGINE_ROLE)) {
    const draft = withRole(start, ENGINE_ROLE);
    const matching = await matchingIds(draft, ENGINE_ROLE, run);
    if ("exitCode" in matching) return matching;
    if (matching.isWhole && resources.every(({ id }) => matching.ids.includes(id))) return { draft, ids: matching.ids };
  }

  const role = [ENGINE_ROLE, toValidName(`${ENGINE_ROLE}-${start.node}`)].find((name) => !exists(name));
  if (role === undefined) return unchanged;

  const draftWith = (own: readonly ProposedResource[]): ImportDraft =>
    withRole(withWrites(start, roleWrites(role, "Docker's packages and settings.", own, "enforce")), role);
  const matching = await matchingIds(draftWith(resources), role, run);
  if ("exitCode" in matching) return matching;

  const kept = resources.filter(({ id }) => matching.ids.includes(id));
  return kept.length === 0 ? unchanged : { draft: draftWith(kept), ids: matching.ids, written: role };
}

/** Returns the resources of a role that the machine has as they are declared. */
async function matchingIds(
  draft: ImportDraft,
  role: string,
  run: RunContext,
): Promise<{ readonly ids: readonly string[]; readonly isWhole: boolean } | CommandResult> {
  const loaded = await loadDraft(draft, run);
  if (!("work" in loaded)) return { ids: [], isWhole: false };
  const entries = await checkDraft(loaded, [role], run);
  if ("exitCode" in entries) return entries;
  const differing = entries.flatMap(({ resource, finding }) => (finding.severity === "warn" ? [] : resource.spec.id));
  const declared = loaded.work.roles.find(({ name }) => name === role)?.resources ?? [];
  const ids = declared.map(({ spec }) => spec.id).filter((id) => !differing.includes(id));
  return { ids, isWhole: differing.length === 0 };
}
