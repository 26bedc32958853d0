import type { Advice } from "../model/next-step.ts";
import { FLEET_STATE_FILE, FREEZES_FILE, nodeStatePath } from "../model/observed/observed-layout.ts";
import { quote } from "../shell/text.ts";
import type { ObservedState } from "./observed-state.ts";
import { rolloutOfSegment } from "./read-segments.ts";

/**
 * This file handles damaged files in observed state. Most are treated as absent and rewritten. If that would remove a
 * safeguard, such as the generation or a pause, whatever depends on the file stops instead.
 */

/** Explains that a rollout is stopped until its damaged log is fixed, and where to look. */
export interface LogDamage {
  readonly detail: string;
  readonly advice: Advice;
}

/**
 * Returns the first unreadable event of each unit, keyed by unit id. The event may be a pause, which also blocks later
 * versions, so it blocks the whole unit.
 */
export function damagedLogs({ damaged }: ObservedState, branch: string): ReadonlyMap<string, LogDamage> {
  const logs = new Map<string, LogDamage>();
  for (const { path, message } of damaged) {
    const [unit] = rolloutOfSegment(path)?.split("@") ?? [];
    if (unit === undefined || logs.has(unit)) continue;
    const detail = `its log is unreadable: ${path} ${message}; update rollcall if a newer one wrote it, or restore it on ${branch}`;
    logs.set(unit, { detail, advice: [{ do: "run", command: `git log -p ${quote(branch)} -- ${quote(path)}` }] });
  }
  return logs;
}

/** Returns whether a node's state file is unreadable, in which case its units must be verified again. */
export function isStateDamaged(node: string, { states, damaged }: ObservedState): boolean {
  if (damaged.length === 0 || states.has(node)) return false;
  const own = nodeStatePath(node);
  return damaged.some(({ path }) => path === own);
}

/** Returns the consequence of a damaged file, or how to fix it. `branch` is the observed branch. */
export function damageHint(path: string, branch: string): string {
  const fix = `restore it with a commit on ${branch} (history: git log -p ${quote(branch)} -- ${quote(path)})`;
  if (path === FLEET_STATE_FILE) return `no run starts until this file is restored: ${fix}`;
  if (path === FREEZES_FILE) return "it counts as a freeze until `rollcall unfreeze` or a new `rollcall freeze`";
  if (rolloutOfSegment(path) !== null) return `update rollcall if a newer one wrote it, or ${fix}`;
  if (/\/state\.json$/.test(path)) return "the next run verifies everything on this node again";
  return "it is ignored; the next run writes a new one";
}
