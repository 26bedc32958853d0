import type { Node } from "../../../desired/desired-state.ts";
import { TODAY } from "../../../engine/deployed/earlier-commits.ts";
import type { FleetHistory } from "../../../engine/releases/fleet-history.ts";
import { declareAlike, type Release } from "../../../engine/releases/list-releases.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { withoutRevision } from "../../../model/secret/managed-secret.ts";
import { readRekeyedSecrets, rekeyedReference } from "../../../model/secret/rekeyed-secrets.ts";
import { type Attempt, attemptsOf } from "../../../plan/releases/attempts.ts";
import { secretRefsOf } from "../../../resources/marked-secrets.ts";
import { assignmentIn, nodeIn } from "../../../units/assignment-in.ts";
import type { Assignment } from "../../../units/contract.ts";

/** A node with the release that it returns to. */
export interface ReturningNode {
  readonly node: Node;
  readonly target: Release;
}

/**
 * Names the nodes that have got another machine since their target, and with it or later other variables of their own. The earlier
 * values may describe the earlier machine, as an address or a disk does.
 */
export async function describeReplacedMachines(
  unit: string,
  returning: readonly ReturningNode[],
  fleet: FleetHistory,
): Promise<readonly string[]> {
  const attempts = attemptsOf(fleet.observedState.rollouts, unit).filter(({ machine }) => machine !== undefined);
  const byName = Map.groupBy(attempts, ({ node }) => node);

  const found: string[] = [];
  for (const { node, target } of returning) {
    const own = [...node.aliases, node.name].flatMap((name) => byName.get(name) ?? []);
    for (const [index, next] of own.entries()) {
      const last = own[index - 1];
      // Attempts are ordered by generation, so a new machine's rollback stands among those of the earlier machine.
      const isNewMachine = last !== undefined && !own.slice(index).some(({ machine }) => machine === last.machine);
      const isAfterTarget = next.generation > target.latest.generation;
      if (!isNewMachine || !isAfterTarget) continue;

      if (await keepsOwnValues(unit, { node, target }, fleet)) break;
      if (await changesOwnValues(unit, node, [last, own.at(-1) ?? next], fleet))
        found.push(`${node.name} is another machine now, and would get the variables of the earlier one`);
    }
  }
  return found;
}

/** A node that has changed its stage, for example, returns with the variables and groups that it has today. */
async function keepsOwnValues(
  unit: string,
  { node, target }: ReturningNode,
  { commits }: FleetHistory,
): Promise<boolean> {
  const state = await commits.load(target.latest.commit, unit, TODAY);
  return ownValuesOf(state && nodeIn(state, node.name)) === ownValuesOf(node);
}

function ownValuesOf(node: Node | null | undefined): string {
  return stableJson([node?.vars ?? null, node?.groups ?? null]);
}

async function changesOwnValues(
  unit: string,
  node: Node,
  [last, next]: readonly [Attempt, Attempt],
  { commits }: FleetHistory,
): Promise<boolean> {
  if (await declareAlike(unit, [node], [last.commit, next.commit], commits)) return false;

  const valuesAt = async (attempt: Attempt): Promise<string> => {
    const state = await commits.load(attempt.commit, unit);
    return ownValuesOf(state && nodeIn(state, attempt.node));
  };
  return (await valuesAt(last)) !== (await valuesAt(next));
}

/** Names the secrets that have got another value since the earlier release was verified. No rollback restores a value. */
export async function describeNewSecrets(
  unit: string,
  returned: readonly { readonly node: string; readonly commit: string; readonly assignment: Assignment }[],
  { state: main, commits }: FleetHistory,
): Promise<readonly string[]> {
  const rekeyed = readRekeyedSecrets(main.secretFiles);
  const present = (reference: string): string => rekeyedReference(reference, rekeyed);
  const names = new Set<string>();
  for (const { node, commit, assignment } of returned) {
    const references = new Set(assignment.resources.flatMap(secretRefsOf).map(present));
    if (references.size === 0) continue;

    const state = await commits.load(commit, unit);
    const earlier = (state && assignmentIn(state, unit, node)?.resources.flatMap(secretRefsOf)) ?? [];
    const used = new Set([...references].map(withoutRevision));
    for (const reference of earlier.map(present))
      if (!references.has(reference) && used.has(withoutRevision(reference))) names.add(withoutRevision(reference));
  }
  return [...names].map((name) => `the secret ${name} keeps its newer value; if that is wrong, revert it`);
}
