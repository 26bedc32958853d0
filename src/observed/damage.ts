import { FLEET_STATE_FILE, nodeStatePath } from "../model/observed/observed-layout.ts";
import { quote } from "../shell/text.ts";
import type { ObservedState } from "./observed-state.ts";
import { rolloutOfSegment } from "./read-segments.ts";

/**
 * What a damaged file of the record comes to. Most count as absent and are written anew; where that would take a brake off
 * (the generation's fence, a rollout that was paused or canceled), whatever depends on it stands still instead.
 */

/** Why a rollout stands still until somebody has mended its log, and where to look. */
export interface LogDamage {
  readonly detail: string;
  readonly hint: string;
}

/**
 * The first unreadable event of each unit, by unit id. It may be a pause, which also blocks later versions, so it blocks the whole
 * unit and not only its own rollout.
 */
export function damagedLogs({ damaged }: ObservedState, branch: string): ReadonlyMap<string, LogDamage> {
  const logs = new Map<string, LogDamage>();
  for (const { path, message } of damaged) {
    const [unit] = rolloutOfSegment(path)?.split("@") ?? [];
    if (unit === undefined || logs.has(unit)) continue;
    const detail = `its log is unreadable: ${path} ${message}; update rollcall if a newer one wrote it, or restore it on ${branch}`;
    logs.set(unit, { detail, hint: `git log -p ${quote(branch)} -- ${quote(path)}` });
  }
  return logs;
}

/** What the node proved cannot be read: it is due again. */
export function isStateDamaged(node: string, { states, damaged }: ObservedState): boolean {
  if (damaged.length === 0 || states.has(node)) return false;
  const own = nodeStatePath(node);
  return damaged.some(({ path }) => path === own);
}

/** What becomes of it, or what to do about it. `branch`: the observed branch. */
export function damageHint(path: string, branch: string): string {
  const mend = `restore it with a commit on ${branch} (history: git log -p ${quote(branch)} -- ${quote(path)})`;
  if (path === FLEET_STATE_FILE) return `no run starts until this file is restored: ${mend}`;
  if (rolloutOfSegment(path) !== null) return `update rollcall if a newer one wrote it, or ${mend}`;
  if (/\/state\.json$/.test(path)) return "the next run verifies everything on this node again";
  return "it is ignored; the next run writes a new one";
}
