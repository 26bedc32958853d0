import { BY_HAND } from "./honesty.ts";
import { effectOf } from "./world/declared.ts";
import { secretOn } from "./world/programs.ts";
import type { World } from "./world/world.ts";

/**
 * Checks that a change which waits for approval hides nothing. An audit reports each production node that was edited or
 * reinstalled, and the next run gives it a version that was approved. It never gets one that was not.
 */
export async function hiddenByWaiting(world: World): Promise<string[]> {
  const [role] = Object.keys(world.declared.roles);
  const production = Object.keys(world.declared.nodes).filter((node) => node.startsWith("n"));
  const early = (now: World) =>
    production.flatMap((node) => {
      const values = [now.text(node, role), secretOn(now.nodes.get(node), role)].filter(
        (one) => one && one !== BY_HAND,
      );
      // A reinstalled node can only get the current value of a secret that is not in the repository.
      const checked =
        now.declared.encrypted === undefined ? values.filter((one) => one === now.text(node, role)) : values;
      return checked.every((value) => now.approved.has(value)) ? [] : `${node} has what nobody approved`;
    });
  const isDamaged = (now: World, node: string) => effectOf(now.text(node, role) ?? BY_HAND) === "hand";
  const { next, pending = [] } = world.board.units[0] ?? {};
  const waiting = pending.flatMap(({ node, reason }) => (reason === "other-digest" ? node : []));
  const damaged = production.filter((node) => waiting.includes(node) && isDamaged(world, node) && !world.off.has(node));
  if (damaged.length === 0 || !next.hint.includes("promote") || world.isFrozen) return early(world);
  const after = world.clone();
  const audit = await after.audit();
  await after.reconcile();

  // Without `drift.heal`, a run installs a new machine, but must leave an edit alone.
  const heals = world.declared.options.includes("heal");
  const due = damaged.filter((node) => heals || !world.text(node, role));
  const edited = damaged.filter((node) => !due.includes(node));
  return [
    ...(audit.exitCode === 0 ? ["the audit passes although a waiting node has changed"] : []),
    ...due.flatMap((node) => (isDamaged(after, node) ? `${node} was not repaired while a change waits` : [])),
    ...edited.flatMap((node) => (isDamaged(after, node) ? [] : `${node} lost its edit although nothing heals`)),
    ...early(after),
  ];
}
