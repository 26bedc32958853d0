import type { DesiredState } from "../../desired/desired-state.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { renderAlike } from "../../plan/releases/rendering.ts";
import { nodeIn } from "../../units/assignment-in.ts";
import type { LoadedVersion } from "./deployed-fleet.ts";
import { type EarlierCommits, TODAY } from "./earlier-commits.ts";

/**
 * Names the variables of a new machine that its file has changed since a rollback, and that the version to install still has
 * as before. They were no part of what was rolled back, and may describe the earlier machine, as an address or a disk does.
 */
export async function findOutdatedVariables(
  { version: { unit, node: name, isInstall, surroundings }, source }: LoadedVersion,
  main: DesiredState,
  commits: EarlierCommits,
): Promise<readonly string[]> {
  const node = nodeIn(main, name);
  if (!isInstall || surroundings?.peers === undefined || node === undefined) return [];

  const varsIn = (state: DesiredState | null) =>
    state && [name, ...node.aliases].map((alias) => nodeIn(state, alias)).find(Boolean)?.vars;
  const requested = varsIn(await commits.load(surroundings.peers, unit));
  const installed = varsIn(source);
  if (!requested || !installed) return [];

  const changed = Object.keys({ ...requested, ...node.vars }).filter((key) =>
    [requested, installed].every((vars) => stableJson(vars[key] ?? null) !== stableJson(node.vars[key] ?? null)),
  );
  if (changed.length === 0) return [];

  const isUnread = renderAlike([await commits.load(surroundings.peers, unit, TODAY), main], unit, [node]);
  return isUnread ? [] : changed.map((key) => `vars.${key}`);
}
