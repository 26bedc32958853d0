import { markerId } from "../../../src/model/observed/marker.ts";
import type { ObservedState } from "../../../src/observed/observed-state.ts";
import { readObservedState } from "../../../src/observed/read-observed-state.ts";
import { foldRollout } from "../../../src/plan/rollout/fold-rollout.ts";
import { FINAL_ROLLOUT_STATES } from "../../../src/plan/rollout/rollout.ts";
import { downStatus } from "../../../src/plan/status/down-verdict.ts";
import { unreachabilityOf } from "../../../src/plan/status/reachability.ts";
import { snapshotBranch } from "../../../src/simulation/adapters/observed/memory-refs.ts";
import { declarationsOf } from "../../../src/units/index.ts";
import { rollbackKey } from "./rollbacks.ts";
import { roundsKey } from "./rounds.ts";
import { secretPathOf } from "./world/declared.ts";
import { earlierVersion, lastWithRole } from "./world/merges.ts";
import type { World } from "./world/world.ts";

/** Returns a key for everything that affects later behaviour. Timestamps and ever-growing counters are left out. */
export function keyOf(world: World): string {
  const { declared, observedState, nodes, off, changed, secret, harm } = world;
  const roles = Object.keys(declared.roles);
  // Where nodes drain themselves, telling the drains apart would triple the states of the largest search.
  const isBalanced = declared.options.includes("balanced");
  const parts = [
    // The digest is included because a claim may cover this version or an earlier one.
    Object.entries(declared.roles).map(([name, role]) => [
      ...[role?.text, world.digestOf(name), earlierVersion(world, name)?.text],
      [...new Set(world.history.map(({ roles }) => roles[name]?.putBack))],
    ]),
    roles.map((role) =>
      declared.roles[role] === null ? Object.values(lastWithRole(world, role).nodes).map((node) => node.roles) : 0,
    ),
    Object.values(declared.nodes).map((node) => ({ ...node, down: node.down !== null })),
    [[...off].sort(), [...changed].sort(), secret, harm, world.restoration, world.breaches, approvedOf(world)],
    [...nodes.values()].map(({ readOnly, crashing }) => [readOnly.size, crashing.size]),
    [...nodes].map(([name, node]) => [
      roles.map((role) => [world.text(name, role), world.text(name, role, secretPathOf(role))]),
      node.owned.map(({ role, id }) => [role, id]),
      node.files.get("/etc/machine-id"),
      ...[
        node.undoFails,
        node.delayMs,
        isBalanced && [...node.values.keys()].filter((key) => key.startsWith("drained")),
      ],
      [...node.undone].map(([unit, { state }]) => [unit, state]),
    ]),
    ...recordParts(observedState, world),
    [world.refs.lock?.holder === undefined, world.isFrozen],
    declared.isMigrated,
    declared.options.includes("regretted") && rollbackKey(world),
    declared.options.includes("recurring") && roundsKey(world),
  ];
  return named(JSON.stringify(parts, (_, value) => (value instanceof Set ? [...value].sort() : value)));
}

/** Returns which of the current values an operator has promoted, and whether a promotion is in force. */
function approvedOf(world: World): unknown {
  if (!world.declared.options.includes("gated")) return null;
  const values = [
    ...Object.values(world.declared.roles).map((role) => role?.text),
    ...Object.values(world.declared.roles).map((role) => role?.putBack),
    world.secret.value,
  ];
  return [values.map((value) => world.approved.has(value)), world.board.units.map(({ standing }) => standing)];
}

function recordParts(observedState: ObservedState, { refs, state, declared, nowMs }: World): unknown[] {
  const now = new Date(nowMs);
  const wanted = new Set([...declarationsOf(state).values()].map(({ digest }) => digest));
  const rollouts = [...observedState.rollouts.values()].flatMap((events) => foldRollout(events) ?? []);
  const withoutLive = readObservedState(
    snapshotBranch(refs.observed),
    { commit: null, paths: [], read: () => undefined },
    new Map(),
  );
  return [
    [...observedState.states].map(([node, { machine_id, markers }]) => [
      ...[node, machine_id],
      markers.map((marker) => {
        const { run_id: _, at: __, failures, proved, record, ...rest } = marker;
        const known = proved && [proved.digest, proved.spec, proved.unit_digest, proved.resources];
        const isRead = observedState.reports.get(node)?.against[marker.unit] === markerId(marker);
        return [rest, failures > 1, known, isRead, record?.present?.digest === proved?.digest];
      }),
    ]),
    ...[reportsOf(observedState), reportsOf(withoutLive)],
    state.nodes.map(({ name, down }) => {
      const heartbeat = observedState.heartbeats.get(name);
      const silence = unreachabilityOf(heartbeat, now, state.fleet.rollout.heartbeatStaleMs);
      return [name, silence?.reason, downStatus(down, heartbeat, now).standing];
    }),
    rollouts
      .filter(({ digest, state: standing }) => wanted.has(digest) || !FINAL_ROLLOUT_STATES.has(standing))
      .map(({ unit, digest, hold, forced, skipped, openVisits, failures }) => [
        ...[
          unit,
          digest,
          hold?.signal,
          forced,
          skipped,
          [...openVisits].map(([at, { node, machine }]) => [at, node, machine]),
        ],
        [...failures.values()].map((failure) => [failure.node, failure.digest]),
      ]),
    [observedState.reconciled?.generation === declared.generation, observedState.reconciled?.missing_secrets],
  ];
}

function reportsOf({ reports }: ObservedState): unknown[] {
  const byName = [...reports].sort(([one], [other]) => (one < other ? -1 : 1));
  return byName.map(([node, { digests, items, machine_id }]) => {
    const found = items.map(({ resource, severity, action_to_apply }) => [resource, severity, action_to_apply.verb]);
    return [node, digests, machine_id, found];
  });
}

/** Replaces digests and version numbers with their order of appearance. */
function named(text: string): string {
  const names = new Map<string, string>();
  return text.replace(
    /[0-9a-f]{32,64}|\b[0-9a-f]{12}\b|(?<=(good|fails|cuts|picky|dies|sick|skips|wrecks|spoils|token|wrong)-)\d+/g,
    (word) => {
      const name = names.get(word) ?? `#${names.size}`;
      names.set(word, name);
      return name;
    },
  );
}
