import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { cached } from "../../kit/cached.ts";
import { type DeclaredHashes, type RollbackPin, RULES } from "../../model/observed/rollback-events.ts";
import { ownerOf } from "../../model/unit.ts";
import { hashDeclared } from "../../plan/rollback/changed-resources.ts";
import { revertsResources } from "../../plan/rollback/merged-revert.ts";
import { rulesKey } from "../../plan/waves/role-versions.ts";
import { nodeTemplateScope } from "../../templates/node-scope.ts";
import { assignmentIn, nodeIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import { AssignmentIndex } from "../deployed/assignment-index.ts";
import type { RollbackFleet } from "./rollback-request.ts";

/** What one commit declares of a role for one node. */
interface Declared {
  readonly state: DesiredState;
  readonly node: Node;
  readonly assignment: Assignment;
}

/**
 * Hashes the version that a merge has to change to end the hold. That is main's, unless main has already reverted the
 * release. Then it is the release, so that main counts as its correction.
 */
export async function hashUncorrected(
  unit: string,
  pins: readonly RollbackPin[],
  changed: readonly string[],
  fleet: RollbackFleet,
): Promise<DeclaredHashes> {
  const moving = new Map(pins.flatMap(({ node, from, to }) => (from === null ? [] : [[node, { from, to }] as const])));
  const nodes = new Map(fleet.state.nodes.flatMap((node) => (moving.has(node.name) ? [[node.name, node]] : [])));
  const readers = new Map<string, ReturnType<typeof readCommit>>();
  const declaredAt = async (commit: string, name: string): Promise<Declared | null> =>
    (await cached(readers, commit, () => readCommit(commit, unit, nodes, fleet)))(name);
  const rulesOf = ({ state }: Declared): string =>
    changed.includes(RULES) ? rulesKey(state.roles.get(ownerOf(unit))) : "";
  const hashes: DeclaredHashes = [];
  for (const name of nodes.keys()) {
    const [pin, main] = [moving.get(name), declaredIn(fleet.state, unit, name)];
    if (pin === undefined || main === null) continue;
    const [earlier, release] = [await declaredAt(pin.to.commit, name), await declaredAt(pin.from.commit, name)];
    const isReverted =
      earlier !== null &&
      release !== null &&
      rulesOf(earlier) === rulesOf(main) &&
      revertsResources({ earlier: earlier.assignment, release: release.assignment, main: main.assignment });
    const { state, node } = isReverted ? release : main;
    hashes.push(...hashDeclared(state, unit, [node], changed));
  }
  return hashes;
}

/** Nodes that have joined, moved or been renamed since the commit are taken from main, as they are when they go back. */
async function readCommit(
  commit: string,
  unit: string,
  nodes: ReadonlyMap<string, Node>,
  { commits }: RollbackFleet,
): Promise<(name: string) => Declared | null> {
  const state = await commits.load(commit, unit);
  if (state === null) return () => null;
  const index = new AssignmentIndex(state, unit, nodes);
  const others = new Set([...nodes.keys()].filter((name) => !index.describesSameMachine(name)));
  const combined = others.size === 0 ? null : await commits.load(commit, unit, others);
  return (name) => (others.has(name) ? combined && declaredIn(combined, unit, name) : declaredIn(state, unit, name));
}

function declaredIn(state: DesiredState, unit: string, name: string): Declared | null {
  const [node, assignment] = [nodeIn(state, name), assignmentIn(state, unit, name)];
  if (node === undefined || assignment === undefined) return null;
  return { state, node, assignment: { ...assignment, scope: nodeTemplateScope(node) } };
}
