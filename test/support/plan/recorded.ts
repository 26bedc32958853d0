import type { DesiredState } from "../../../src/desired/desired-state.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { type Marker, markerId, type Proof } from "../../../src/model/observed/marker.ts";
import type { Heartbeat, NodeReport } from "../../../src/model/observed/node-record.ts";
import type { ObservedState } from "../../../src/observed/observed-state.ts";
import type { RecordedItem } from "../../../src/observed/recorded-items.ts";
import type { ObservedFiles } from "../../../src/ports/observed-store.ts";
import { FLEET_WITH_SECRETS, textFiles } from "../desired/text-files.ts";

/** Builds a digest by repeating one digit. */
export const digestOf = (digit: string): string => digit.repeat(64);
export const MACHINE = digestOf("a");

/** Builds the marker of a successful, verified visit, with the overrides in `over`. */
export function marker(over: Partial<Marker> = {}, proof: Partial<Proof> = {}): Marker {
  const { digest = digestOf("1"), at = "2026-11-01T10:00:00Z", run_id = "run-1" } = over;
  return {
    unit: "role:edge",
    result: "converged",
    digest,
    address: "192.0.2.1:22",
    machine_id: MACHINE,
    visited_as: null,
    run_id,
    at,
    failures: 0,
    proved: {
      digest,
      unit_digest: digestOf("2"),
      spec: digestOf("3"),
      version: 3,
      at,
      run_id,
      commit: "c".repeat(40),
      grade: "transition",
      evidence: "3 resources read back",
      resources: [],
      ...proof,
    },
    ...over,
  };
}

export function item(over: Partial<RecordedItem> = {}): RecordedItem {
  return {
    host: "web-01",
    role: "edge",
    resource: { type: "file", id: "file:/etc/edge" },
    // An item with an empty declaration is named by its id.
    declared: over.resource === undefined ? { path: "/etc/edge" } : {},
    observed: null,
    action_to_apply: { verb: "write", params: { reasons: ["missing"] } },
    severity: "drift",
    idempotent: true,
    discovered_at: "2026-11-02T10:00:00Z",
    ...over,
  };
}

export function report(over: Partial<NodeReport> = {}): NodeReport {
  const digests = { "role:edge": digestOf("1") };
  const against = { "role:edge": markerId(marker()) };
  const address = "192.0.2.1:22";
  return { v: 8, node: "web-01", machine_id: MACHINE, address, digests, against, items: [], ...over };
}

export function heartbeat(over: Partial<Heartbeat> = {}): Heartbeat {
  return {
    observed_at: "2026-11-30T09:00:00Z",
    attempted_at: "2026-11-30T09:00:00Z",
    outcome: "converged",
    message: "",
    failing_since: null,
    recheck: null,
    ...over,
  };
}

export const NO_RECORD: ObservedState = {
  commit: null,
  reconciled: null,
  states: new Map(),
  reports: new Map(),
  heartbeats: new Map(),
  rollouts: new Map(),
  damaged: [],
};

/** Builds the in-memory files of a branch, in the given order. */
export function observedFiles(files: Readonly<Record<string, string>> | ReadonlyMap<string, string>): ObservedFiles {
  const texts = files instanceof Map ? files : new Map(Object.entries(files));
  return { commit: "d".repeat(40), paths: [...texts.keys()], read: (path) => texts.get(path) };
}

/** Loads desired state from nodes and roles by name. A default fleet.yaml is added. */
export function stateOf(
  nodes: Readonly<Record<string, object>>,
  roles: Readonly<Record<string, object>>,
  more: Readonly<Record<string, string>> = {},
): DesiredState {
  const files: Record<string, string> = { "roster/fleet.yaml": FLEET_WITH_SECRETS, ...more };
  for (const [name, keys] of Object.entries(nodes))
    files[`roster/nodes/${name}.yaml`] = JSON.stringify({ name, class: "server", address: "192.0.2.1", ...keys });
  for (const [role, keys] of Object.entries(roles))
    files[`host-roles/${role}.yaml`] = JSON.stringify({
      role,
      version: "1",
      description: "Test.",
      resources: [],
      ...keys,
    });
  const { state, diagnostics } = loadDesired(textFiles(files));
  if (state === null) throw new Error(`not valid: ${JSON.stringify(diagnostics, null, 1)}`);
  return state;
}
