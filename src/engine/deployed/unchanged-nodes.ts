import type { DesiredState } from "../../desired/desired-state.ts";
import { mapSecretReferences } from "../../desired/roles/secret-revisions.ts";
import { cached } from "../../kit/cached.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { readRekeyedSecrets, rekeyedReference } from "../../model/secret/rekeyed-secrets.ts";
import { ownerOf, parseUnit } from "../../model/unit.ts";
import { visitKey } from "../../plan/waves/purpose.ts";
import { assignmentIn } from "../../units/assignment-in.ts";
import type { Assignment } from "../../units/contract.ts";
import type { FleetHistory } from "../releases/fleet-history.ts";

/**
 * Returns the `visitKey` of each role and node whose digest has changed, although the node gets what it already has. Only
 * a secret that was encrypted again does that.
 */
export async function findUnchangedNodes({
  state,
  observedState,
  commits,
}: FleetHistory): Promise<ReadonlySet<string>> {
  const unchanged = new Set<string>();
  const rekeyed = readRekeyedSecrets(state.secretFiles);
  if (state.fleet.stages.length === 0 || rekeyed.size === 0) return unchanged;

  const described = new Map<Assignment, string>();
  const describe = (role: Assignment, { roles }: DesiredState): string =>
    cached(described, role, () => {
      const { mode, requires, onRelease, rollout, drain, reboot, risk } = roles.get(ownerOf(role.unit)) ?? {};
      const resources = role.resources
        .map((resource) => mapSecretReferences(resource, (reference) => rekeyedReference(reference, rekeyed)))
        .map(({ spec, content }) => [spec, content?.sha256]);
      return stableJson({ resources, mode, requires, onRelease, rollout, drain, reboot, risk });
    });

  for (const { name } of state.nodes)
    for (const { unit, result, proved } of observedState.states.get(name)?.markers ?? []) {
      const declared = parseUnit(unit)?.kind === "role" ? assignmentIn(state, unit, name) : undefined;
      if (result !== "converged" || !proved?.commit || declared === undefined || declared.digest === proved.digest)
        continue;

      const earlier = await commits.load(proved.commit, unit);
      const running = earlier === null ? undefined : assignmentIn(earlier, unit, name);
      if (
        earlier !== null &&
        running?.digest === proved.digest &&
        describe(running, earlier) === describe(declared, state)
      )
        unchanged.add(visitKey(unit, name));
    }
  return unchanged;
}
