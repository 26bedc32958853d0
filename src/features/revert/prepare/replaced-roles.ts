import { readDraft } from "../../../desired/draft.ts";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { type RolesToRestore, withRestoredRoles } from "../../../desired/edit/revert-role.ts";
import { currentNamesByAlias } from "../../../desired/former-names.ts";
import { BASE_ROLE } from "../../../desired/roles/roles-of.ts";
import type { Marker } from "../../../model/observed/marker.ts";
import { ownerOf, parseUnit } from "../../../model/unit.ts";
import { type ObservedState, withCurrentNodeNames } from "../../../observed/observed-state.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { GitPorts } from "./git-ports.ts";

/** The maximum number of commits to inspect. Anything older is treated as a single change. */
const MAX_COMMITS = 100;

interface RevertContext {
  readonly now: DesiredFiles;
  /** The writes that the revert would make so far. */
  readonly writes: readonly FileWrite[];
  /** Returns the names of the nodes that have the unit in the given files. */
  readonly having: (files: DesiredFiles) => readonly string[];
  readonly observedState: ObservedState;
  /** The commit that the unit is being reverted to. `before` holds its files. */
  readonly since: string;
  readonly before: DesiredFiles;
}

/**
 * Extends a revert so that nodes that lose the unit get back the roles it replaced: those removed by the commit that
 * added it, and those still applied there.
 */
export async function withReplacedRoles(revertContext: RevertContext, ports: GitPorts): Promise<readonly FileWrite[]> {
  const { now, writes, having, observedState, before } = revertContext;
  const after = overlayWrites(now, writes);
  const staying = new Set(having(after));
  const losing = new Set(having(now).filter((node) => !staying.has(node)));
  if (losing.size === 0) return writes;

  const replaced = await findReplacedRoles(losing, revertContext, ports);
  const { nodes, names } = readDraft(after);
  const { states } = withCurrentNodeNames(
    observedState,
    nodes.map(({ value }) => value),
  );

  const earlier = readDraft(before).names.roles;
  const isKnown = (role: string) => names.roles.has(role) || earlier.has(role);
  for (const { stem, value } of nodes.filter((node) => losing.has(node.stem))) {
    const applied = listAppliedRoles(states.get(stem)?.markers ?? []);
    const undeclared = applied.filter((role) => role !== BASE_ROLE && !value.roles.includes(role) && isKnown(role));

    const known = replaced.get(stem);
    const roles = new Set([...(known?.roles ?? []), ...undeclared]);
    if (roles.size > 0) replaced.set(stem, { roles: [...roles], had: known?.had ?? before });
  }
  return withRestoredRoles(writes, replaced, now);
}

function listAppliedRoles(markers: readonly Marker[]): readonly string[] {
  return markers
    .filter(({ unit, proved, result }) => parseUnit(unit)?.kind === "role" && proved !== null && result !== "released")
    .map(({ unit }) => ownerOf(unit));
}

/** Returns, for each node, the roles that it lost in the commit that gave it the unit. */
async function findReplacedRoles(
  losing: ReadonlySet<string>,
  { now, having, since }: RevertContext,
  { repository, history }: GitPorts,
): Promise<Map<string, RolesToRestore>> {
  const replaced = new Map<string, RolesToRestore>();
  const renamed = currentNamesByAlias(readDraft(now).nodes.map(({ value }) => value));
  const nameOf = (node: string) => renamed.get(node) ?? node;
  const rolesIn = (files: DesiredFiles) =>
    new Map(readDraft(files).nodes.map(({ stem, value }) => [nameOf(stem), value.roles]));
  const current = rolesIn(now);
  const open = new Set(losing);

  let after = current;
  for (const commit of [...(await history.changes(since, "HEAD", MAX_COMMITS)), since]) {
    const then = await repository.at(commit);
    if (then === undefined) break;

    const before = rolesIn(then);
    const had = new Set(having(then).map(nameOf));
    for (const node of [...open].filter((name) => !had.has(name))) {
      open.delete(node);
      const lost = (before.get(node) ?? []).filter((role) => !after.get(node)?.includes(role));
      const roles = lost.filter((role) => !current.get(node)?.includes(role));
      if (roles.length > 0) replaced.set(node, { roles, had: then });
    }

    if (open.size === 0) break;
    after = before;
  }
  return replaced;
}
