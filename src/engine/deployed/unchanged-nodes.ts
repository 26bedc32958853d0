import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { mapSecretReferences } from "../../desired/roles/secret-revisions.ts";
import { stageOf } from "../../desired/stage-of.ts";
import { cached } from "../../kit/cached.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { Marker } from "../../model/observed/marker.ts";
import { readRekeyedSecrets, rekeyedReference } from "../../model/secret/rekeyed-secrets.ts";
import { ownerOf, parseUnit } from "../../model/unit.ts";
import { declaredEntries } from "../../plan/leftovers/recorded-entry.ts";
import { visitKey } from "../../plan/waves/purpose.ts";
import { asCommand } from "../../resources/command/command-spec.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { assignmentIn, nodeIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import { assignmentsOf } from "../../units/index.ts";
import type { FleetHistory } from "../releases/fleet-history.ts";

/** What a role has on a node, and what main gives it there. Each text stands for a resource and the role's settings. */
interface RoleMove {
  readonly unit: string;
  readonly before: ReadonlySet<string>;
  readonly after: ReadonlySet<string>;
}

type Describe = (role: Assignment | undefined, state: DesiredState) => ReadonlySet<string>;

/**
 * Returns the `visitKey` of each role that is due on a node, although the node gets what it already has. That happens if
 * a secret is encrypted again, resources change their order or their role, or an applied answer is deleted.
 */
export async function findUnchangedNodes(fleet: FleetHistory): Promise<ReadonlySet<string>> {
  const { stages } = fleet.state.fleet;
  const describe = createDescriber(fleet.state);
  const unchanged = new Set<string>();

  for (const node of stages.length === 0 ? [] : fleet.state.nodes) {
    const hasGate = stages[0]?.needsApproval === true || stageOf(node, stages, fleet.state.roles) > 0;
    const moves = hasGate ? await listMoves(node, fleet, describe) : [];
    if (moves.length === 0) continue;

    // The first half of a move may have been applied by an earlier run.
    const applied = listAppliedRoles(node, fleet).flatMap((role) => [...describe(role, fleet.state)]);
    for (const { unit } of withoutChanges(moves, applied)) unchanged.add(visitKey(unit, node.name));
  }
  return unchanged;
}

function listAppliedRoles(node: Node, { state, observedState }: FleetHistory): readonly Assignment[] {
  const markers = observedState.states.get(node.name)?.markers ?? [];
  const isApplied = (role: Assignment): boolean =>
    markers.some(({ unit, result, digest }) => unit === role.unit && result === "converged" && digest === role.digest);
  return assignmentsOf(node, state).filter(isApplied);
}

/** Leaves out the roles that gain or lose a resource, unless it moves to or from a role that remains, or to an applied one. */
function withoutChanges(moves: readonly RoleMove[], applied: readonly string[]): readonly RoleMove[] {
  const running = new Set(moves.flatMap(({ before }) => [...before]));
  const declared = new Set([...applied, ...moves.flatMap(({ after }) => [...after])]);
  const same = moves.filter(
    ({ before, after }) => [...after].every((one) => running.has(one)) && [...before].every((one) => declared.has(one)),
  );
  return same.length === moves.length ? moves : withoutChanges(same, applied);
}

/** Lists the roles that are due on a node, except those for which its markers do not say what it has. */
async function listMoves(node: Node, fleet: FleetHistory, describe: Describe): Promise<readonly RoleMove[]> {
  const { state, observedState, commits } = fleet;
  const all = observedState.states.get(node.name)?.markers ?? [];
  const markers = new Map(all.filter(({ result }) => result !== "released").map((marker) => [marker.unit, marker]));
  if (markers.size === 0) return [];

  const assigned = new Map<string, Assignment>(assignmentsOf(node, state).map((role) => [role.unit, role]));
  const units = [...new Set([...markers.keys(), ...assigned.keys()])].filter(
    (unit) => parseUnit(unit)?.kind === "role" && assigned.get(unit)?.digest !== markers.get(unit)?.proved?.digest,
  );

  const moves: RoleMove[] = [];
  for (const unit of units.filter((one) => mayBeUnchanged(assigned.get(one), [...markers.values()]))) {
    const after = describe(assigned.get(unit), state);
    const { result, proved } = markers.get(unit) ?? {};
    if (result === undefined) moves.push({ unit, before: new Set(), after });
    if (result !== "converged" || !proved?.commit) continue;

    const earlier = await commits.load(proved.commit, unit);
    const running = earlier === null ? undefined : assignmentIn(earlier, unit, node.name);
    if (earlier === null || running?.digest !== proved.digest) continue;
    if (!hasNewAnswer(ownerOf(unit), node, nodeIn(earlier, node.name)))
      moves.push({ unit, before: describe(running, earlier), after });
  }
  return moves;
}

/** Spares the history for a role with a new resource. A command that is not idempotent runs in every visit. */
function mayBeUnchanged(role: Assignment | undefined, markers: readonly Marker[]): boolean {
  if (role === undefined) return true;

  const verified = new Set(markers.flatMap(({ proved }) => proved?.resources.map(({ id }) => id) ?? []));
  const isKnown = [...declaredEntries(role).values()].every(({ id }) => verified.has(id));
  return isKnown && role.resources.every(({ spec }) => asCommand(spec)?.idempotent !== false);
}

function hasNewAnswer(role: string, { leftovers }: Node, earlier: Node | undefined): boolean {
  const answers = Object.hasOwn(leftovers, role) ? Object.entries(leftovers[role] ?? {}) : [];
  return answers.some(([id, answer]) => earlier?.leftovers[role]?.[id] !== answer);
}

function createDescriber({ secretFiles }: DesiredState): Describe {
  const rekeyed = readRekeyedSecrets(secretFiles);
  const described = new Map<Assignment, ReadonlySet<string>>();

  return (role, { roles }) => {
    if (role === undefined) return new Set();

    return cached(described, role, () => {
      const { mode, onRelease, rollout, drain, reboot, risk } = roles.get(role.name) ?? {};
      const settings = stableJson({ mode, onRelease, rollout, drain, reboot, risk });
      const texts = role.resources.map((resource) => {
        const { spec, content } = mapSecretReferences(resource, (reference) => rekeyedReference(reference, rekeyed));
        // Only the role that has a secret on the node is told of its new value, which must not pass with a move.
        const owner = secretRefsOf(resource).length > 0 ? role.name : null;
        return stableJson([spec, content?.sha256, owner, settings]);
      });
      return new Set(texts);
    });
  };
}
