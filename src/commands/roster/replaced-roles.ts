import { readDraft } from "../../desired/draft.ts";
import { overlay } from "../../desired/edit/overlay.ts";
import { type ReplacedRoles, withRoles } from "../../desired/edit/revert-role.ts";
import { namesOfNow } from "../../desired/former-names.ts";
import { BASE_ROLE } from "../../desired/roles/roles-of.ts";
import { parseUnit } from "../../model/unit.ts";
import { type ObservedState, withCurrentNodeNames } from "../../observed/observed-state.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Ports } from "../ports.ts";

/** Older changes than so many count as one. */
const MAX = 100;

interface Taking {
  readonly now: DesiredFiles;
  /** What a revert would write. */
  readonly writes: readonly FileWrite[];
  /** Names of nodes that declare the unit. */
  readonly having: (files: DesiredFiles) => readonly string[];
  readonly observedState: ObservedState;
  /** A commit without the unit, and its files. */
  readonly since: string;
  readonly before: DesiredFiles;
}

/**
 * The same, and what the unit had taken the place of is back on the nodes that lose it, which would have neither: roles that left in the very
 * change that brought it, and those that are still there, since they wait for it (docs/decisions/038).
 */
export async function withReplacedRoles(taking: Taking, ports: Pick<Ports, "repository" | "history">) {
  const { now, writes, having, observedState, before } = taking;
  const after = overlay(now, writes);
  const staying = new Set(having(after));
  const losing = new Set(having(now).filter((node) => !staying.has(node)));
  if (losing.size === 0) return writes;
  const replaced = await leftWith(losing, taking, ports);
  const { nodes, names } = readDraft(after);
  const { states } = withCurrentNodeNames(
    observedState,
    nodes.map(({ value }) => value),
  );
  const earlier = readDraft(before).names.roles;
  const isKnown = (role: string) => names.roles.has(role) || earlier.has(role);
  for (const { stem, value } of nodes.filter((node) => losing.has(node.stem))) {
    const there = (states.get(stem)?.markers ?? []).flatMap(({ unit, proved, result }) => {
      const one = parseUnit(unit);
      const isThere = one?.kind === "role" && one.name !== BASE_ROLE && proved !== null && result !== "released";
      return isThere && !value.roles.includes(one.name) && isKnown(one.name) ? one.name : [];
    });
    const known = replaced.get(stem);
    const roles = new Set([...(known?.roles ?? []), ...there]);
    if (roles.size > 0) replaced.set(stem, { roles: [...roles], had: known?.had ?? before });
  }
  return withRoles(writes, replaced, now);
}

/** By node: roles that it lost in the change that brought the unit there. */
async function leftWith(
  losing: ReadonlySet<string>,
  { now, having, since }: Taking,
  { repository, history }: Pick<Ports, "repository" | "history">,
): Promise<Map<string, ReplacedRoles>> {
  const replaced = new Map<string, ReplacedRoles>();
  const renamed = namesOfNow(readDraft(now).nodes.map(({ value }) => value));
  const nameOf = (node: string) => renamed.get(node) ?? node;
  const rolesIn = (files: DesiredFiles) =>
    new Map(readDraft(files).nodes.map(({ stem, value }) => [nameOf(stem), value.roles]));
  const current = rolesIn(now);
  const open = new Set(losing);
  let after = current;
  for (const commit of [...(await history.changes(since, "HEAD", MAX)), since]) {
    const then = await repository.at(commit);
    if (then === undefined) break;
    const before = rolesIn(then);
    const had = new Set(having(then).map(nameOf));
    for (const node of [...open].filter((one) => !had.has(one))) {
      open.delete(node);
      const lost = (before.get(node) ?? []).filter((one) => !after.get(node)?.includes(one));
      const roles = lost.filter((one) => !current.get(node)?.includes(one));
      if (roles.length > 0) replaced.set(node, { roles, had: then });
    }
    if (open.size === 0) break;
    after = before;
  }
  return replaced;
}
