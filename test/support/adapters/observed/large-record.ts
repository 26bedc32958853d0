import { sha256Hex } from "../../../../src/kit/digest.ts";
import { type Marker, markerId } from "../../../../src/model/observed/marker.ts";
import type { Heartbeat } from "../../../../src/model/observed/node-record.ts";
import {
  HEARTBEATS_FILE,
  liveReportPath,
  nodeReportPath,
  nodeStatePath,
} from "../../../../src/model/observed/observed-layout.ts";
import { heartbeatsText, nodeReportText, nodeStateText } from "../../../../src/observed/stored-files.ts";

export function nodeNames(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `node-${String(index).padStart(5, "0")}`);
}

const RUN = "20261130T120000Z-000001";

/** The state of a healthy node, with one applied role of a few resources. */
export function stateText(node: string, at: string): string {
  const machine = sha256Hex(node);
  const made = { removal: null, origin: "added" as const };
  const marker: Marker = {
    unit: "role:host",
    result: "converged",
    digest: roleDigest(node),
    address: "192.0.2.1:22",
    machine_id: machine,
    visited_as: null,
    run_id: RUN,
    at,
    failures: 0,
    proved: {
      digest: roleDigest(node),
      unit_digest: sha256Hex("host"),
      spec: sha256Hex("spec"),
      version: 3,
      at,
      run_id: RUN,
      commit: null,
      grade: "transition",
      evidence: "3 resources read back",
      resources: [
        { type: "package", id: "nginx", ...made },
        { type: "file", id: "app.conf", ...made },
        { type: "systemd_unit", id: "app.service", ...made },
      ],
    },
  };
  return nodeStateText({ v: 8, node, machine_id: machine, markers: [marker] });
}

export function reportText(node: string, note = ""): string {
  const item = {
    host: node,
    role: "host",
    resource: { type: "command", id: "command:ping" },
    declared: { run: `ping -c1 gateway ${note}`, idempotent: false },
    observed: { ran: false },
    action_to_apply: { verb: "run", params: {} },
    severity: "warn",
    idempotent: false,
    discovered_at: "2026-11-01T00:00:00Z",
  } as const;
  const digests = { "role:host": roleDigest(node) };
  const against = { "role:host": markerId({ result: "converged", run_id: RUN }) };
  const seen = { machine_id: sha256Hex(node), address: "192.0.2.1:22" };
  return nodeReportText({ v: 8, node, ...seen, digests, against, items: [item] });
}

/** Nodes share ten digests, because a real fleet has only a few kinds of nodes. */
function roleDigest(node: string): string {
  return sha256Hex(`role of ${node.slice(-1)}`);
}

export function liveHeartbeats(nodes: readonly string[], at: Date): string {
  const each = (index: number): Heartbeat => {
    const moment = new Date(at.getTime() + index * 7).toISOString();
    const alive = { outcome: "converged", message: "", failing_since: null, recheck: null } as const;
    return { observed_at: moment, attempted_at: moment, ...alive };
  };
  return heartbeatsText(new Map(nodes.map((node, index) => [node, each(index)])));
}

export function observedFiles(nodes: readonly string[]): ReadonlyMap<string, string> {
  const at = "2026-11-30T12:00:00Z";
  return new Map(
    nodes.flatMap((node) => [
      [nodeStatePath(node), stateText(node, at)],
      [nodeReportPath(node), reportText(node)],
    ]),
  );
}

export function liveFiles(nodes: readonly string[], at: Date): ReadonlyMap<string, string> {
  return new Map([
    ...nodes.map((node) => [liveReportPath(node), reportText(node)] as const),
    [HEARTBEATS_FILE, liveHeartbeats(nodes, at)],
  ]);
}
