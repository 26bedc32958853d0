import type { DesiredState, Node } from "../../desired/desired-state.ts";
import type { UpgradePath, UpgradePaths } from "../../desired/parcels/upgrade-paths.ts";
import type { Profile } from "../../desired/schema/profile.ts";
import { stageOf } from "../../desired/stage-of.ts";
import { addToGroup } from "../../kit/add-to-group.ts";
import { type ObservedState, withCurrentNodeNames } from "../../observed/observed-state.ts";
import { newestUpgrade } from "../../units/earlier-upgrades.ts";
import { listReturningParcels } from "../rollout/rolled-back.ts";
import { summarizeObservedNode } from "../status/proof-status.ts";
import { nodePath } from "./node-path.ts";
import { isVerified, upgradeVisits } from "./node-position.ts";
import { isReleased, type RecordedUpgrade, upgradeHistory } from "./upgrade-history.ts";

/** Later layers cache by the identity of a desired state, so equal paths must give the same object. */
const lastResults = new WeakMap<DesiredState, DesiredState>();

/** Returns the desired state with each node's path through the upgrades, as of this observed state. */
export function withUpgradePaths<State extends DesiredState>(state: State, known: ObservedState): State {
  if (state.parcels.size === 0) return state;
  const paths = recordedPaths(state, withCurrentNodeNames(known, state.nodes));
  const key = keyOf(paths);
  const same = [state, lastResults.get(state)].find(
    (state) => state !== undefined && keyOf(state.upgradePaths) === key,
  );
  const result = same ?? { ...state, upgradePaths: paths };
  lastResults.set(state, result);
  return result as State;
}

function keyOf(paths: UpgradePaths | undefined): string {
  return JSON.stringify(paths ?? null, (_key, value) => (value instanceof Map ? [...value] : value));
}

function recordedPaths(state: DesiredState, observedState: ObservedState): UpgradePaths | undefined {
  const nodes = new Map<string, UpgradePath[]>();
  const all = [...state.profiles.values()].flatMap((profile) => {
    const history = upgradeHistory(profile.profile, state, observedState);
    const paths = history.length === 0 ? [] : pathsOfProfile(profile, history, state, observedState);
    for (const [node, path] of paths) addToGroup(nodes, node, path);
    return history;
  });
  const rolledBack = all.flatMap(({ parcel, isRolledBack }) => (isRolledBack ? parcel.id : []));
  const crossings = new Map(all.flatMap(({ parcel, crosses }) => (crosses ? [[parcel.id, crosses.id] as const] : [])));
  const withdrawn = new Set(state.fleet.withdrawn.map(({ parcel }) => parcel));
  const returning = listReturningParcels(state, observedState).filter((id) => withdrawn.has(id));
  if (nodes.size + rolledBack.length + crossings.size + returning.length === 0) return undefined;

  const inheritingAll = all.flatMap(({ parcel, ignoresSkipped }) => (ignoresSkipped ? parcel.id : []));
  return { rolledBack, returning, inheritingAll, crossings, nodes };
}

function pathsOfProfile(
  profile: Profile,
  history: readonly RecordedUpgrade[],
  state: DesiredState,
  observedState: ObservedState,
): readonly (readonly [string, UpgradePath])[] {
  const newestParcel = newestUpgrade(profile.profile, state);
  const newest = history.find(({ parcel }) => parcel === newestParcel);
  const releasedSomewhere = history.filter((upgrade) => isReleased(upgrade, observedState));

  const isMember = ({ profiles, inactive }: Node): boolean =>
    profiles.includes(profile.profile) && inactive === undefined;
  const stages = Map.groupBy(state.nodes.filter(isMember), (node) => stageOf(node, state.fleet.stages, state.roles));
  const members = [...stages.values()].flatMap((nodes) => {
    const read = nodes.map((node) => {
      const seen = summarizeObservedNode(node, observedState);
      const visits = upgradeVisits(history, seen);
      return { seen, visits, verified: visits.filter(isVerified).map(({ upgrade }) => upgrade) };
    });
    const released = releasedSomewhere.filter((upgrade) => read.some(({ verified }) => verified.includes(upgrade)));
    const context = { state, observedState, profile, history, newest, released };
    return read.map(({ seen, visits, verified }) => ({ seen, verified, path: nodePath(seen, visits, context) }));
  });

  const needed = new Set(members.flatMap(({ path }) => path.steps));
  return members.flatMap(({ seen, verified, path }) => {
    const passed = verified.flatMap(({ parcel: { id }, isRolledBack }) =>
      needed.has(id) && !isRolledBack && !path.steps.includes(id) ? id : [],
    );
    const isPlain = path.steps.length + passed.length === 0 && !path.previous && !path.install;
    return isPlain ? [] : [[seen.node.name, { ...path, passed }] as const];
  });
}

/** Returns the state that a plan simulates, in which nodes are assigned all upgrades on their paths. */
export function withWholePaths(state: DesiredState): DesiredState {
  const { upgradePaths } = state;
  return upgradePaths === undefined ? state : { ...state, upgradePaths: { ...upgradePaths, assignsEveryStep: true } };
}

/** Returns an earlier commit's state in which `id` is every node's upgrade, with the configs that it has on main. */
export function withOnlyUpgrade(earlier: DesiredState, id: string, main: DesiredState): DesiredState {
  const change = earlier.parcels.get(id)?.change;
  if (change?.kind !== "upgrade") return earlier;
  const { rolledBack = [], inheritingAll = [] } = main.upgradePaths ?? {};
  const isNewest = newestUpgrade(change.profile, earlier)?.id === id;
  const path = [{ profile: change.profile, steps: [id], passed: [] }];
  const nodes = new Map(isNewest ? [] : earlier.nodes.map(({ name }) => [name, path]));
  return { ...earlier, upgradePaths: { rolledBack, inheritingAll, crossings: new Map(), nodes } };
}
