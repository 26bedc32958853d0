import type { DesiredState } from "../../../../src/desired/desired-state.ts";
import { addressOf } from "../../../../src/desired/node-address.ts";
import { rolesOf } from "../../../../src/desired/roles/roles-of.ts";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { type Marker, markerId } from "../../../../src/model/observed/marker.ts";
import type { NodeReport } from "../../../../src/model/observed/node-record.ts";
import type { ObservedState } from "../../../../src/observed/observed-state.ts";
import { declaredEntries } from "../../../../src/plan/leftovers/recorded-entry.ts";
import { unitsOf } from "../../../../src/units/index.ts";
import { roleNodeDigest } from "../../../../src/units/node-digest.ts";
import { roleOnNode } from "../../../../src/units/role.ts";

export const COMMIT = "c".repeat(40);
const RUN = "an-earlier-run";
const AT = "2026-11-30T06:00:00.000Z";

export const NOTHING_OBSERVED: ObservedState = {
  commit: null,
  reconciled: null,
  states: new Map(),
  reports: new Map(),
  heartbeats: new Map(),
  rollouts: new Map(),
  damaged: [],
};

/** Returns the observed state after every node has applied all its enforced roles and an audit has found no drift. */
export function provedRecord(
  state: DesiredState,
  only: (node: string, role: string) => boolean = () => true,
  { at = AT, commit = COMMIT }: { readonly at?: string; readonly commit?: string } = {},
) {
  const states = new Map();
  const reports = new Map<string, NodeReport>();
  const heartbeats = new Map();
  const specs = new Map(unitsOf(state, NOTHING_OBSERVED).map(({ id, spec }) => [id, spec]));
  for (const node of state.nodes) {
    const machine = sha256Hex(node.name);
    const roles = rolesOf(node, state)
      .filter((role) => only(node.name, role.name))
      .map((role) => roleOnNode(role, node));
    const markers = roles
      .filter(({ mode }) => mode === "enforce")
      .map(
        (role): Marker => ({
          unit: `role:${role.name}`,
          result: "converged",
          digest: roleNodeDigest(role, node),
          address: addressOf(node),
          machine_id: machine,
          visited_as: null,
          run_id: RUN,
          at,
          failures: 0,
          proved: {
            digest: roleNodeDigest(role, node),
            unit_digest: role.digest,
            version: role.version,
            spec: specs.get(`role:${role.name}`) ?? "",
            at,
            run_id: RUN,
            commit,
            grade: "transition",
            evidence: "",
            resources: [...declaredEntries(role).values()].map(({ type, id, removal, access }) => ({
              type,
              id,
              removal,
              origin: "added",
              ...(access && { access }),
            })),
          },
        }),
      );
    states.set(node.name, { v: 8, node: node.name, machine_id: machine, markers });
    const digests = Object.fromEntries(roles.map((role) => [`role:${role.name}`, roleNodeDigest(role, node)]));
    const against = Object.fromEntries(markers.map((marker) => [marker.unit, markerId(marker)]));
    const seen = { machine_id: machine, address: addressOf(node) };
    reports.set(node.name, { v: 8, node: node.name, ...seen, digests, against, items: [] });
    heartbeats.set(node.name, {
      observed_at: at,
      attempted_at: at,
      outcome: "converged",
      message: "",
      failing_since: null,
      recheck: null,
    });
  }
  const reconciled = { v: 8 as const, generation: state.fleet.generation, commit, missing_secrets: [] };
  return { ...NOTHING_OBSERVED, commit: COMMIT, reconciled, states, reports, heartbeats } satisfies ObservedState;
}
