import { sha256Hex } from "../../kit/digest.ts";
import { isActionUnit } from "../operator-action.ts";
import { parseUnit } from "../unit.ts";

/** The paths of files on the observed branches, always with `/` as the separator. */
export const FLEET_STATE_FILE = "fleet.json";
export const FREEZES_FILE = "freezes.jsonl";
export const DATA_LEDGER_FILE = "data.json";
export const RENDERED_ROLES_FILE = "rendered-roles.json";
export const BOARD_FILE = "board.md";
export const METRICS_FILE = "metrics.prom";
export const HEARTBEATS_FILE = "heartbeats.json";
export const PROXIES_FILE = "proxies.json";
export const STACKS_FILE = "stacks.json";
export const UPDATES_FILE = "updates.json";

/** Returns two hex digits of the name's SHA-256, which spread a large fleet over many small git trees. */
function shard(node: string): string {
  return sha256Hex(node).slice(0, 2);
}

export function nodeStatePath(node: string): string {
  return `nodes/${shard(node)}/${node}/state.json`;
}

export function nodeReportPath(node: string): string {
  return `nodes/${shard(node)}/${node}/report.json`;
}

/** Returns the path of a node's report on the `observed-live` branch. */
export function liveReportPath(node: string): string {
  return `reports/${shard(node)}/${node}.json`;
}

/** Returns the directory of a rollout's log, which has one file per run, such as `rollouts/role/edge/0123456789ab`. */
export function rolloutDirectory(unit: string, digest: string): string {
  if (parseUnit(unit) === undefined && !isActionUnit(unit)) throw new Error(`${unit} is not a unit`);
  return `rollouts/${unit.replace(":", "/")}/${digest.slice(0, 12)}`;
}

export function segmentPath(unit: string, digest: string, runId: string): string {
  return `${rolloutDirectory(unit, digest)}/${runId}.jsonl`;
}

const OF_NODE = /^(?:nodes\/[^/]+\/([^/]+)\/(?:state|report)\.json|reports\/[^/]+\/([^/]+)\.json)$/;

/** Returns the node that a file on either observed branch belongs to, if any. */
export function nodeOfFile(path: string): string | undefined {
  const [, recorded, live] = OF_NODE.exec(path) ?? [];
  return recorded ?? live;
}
