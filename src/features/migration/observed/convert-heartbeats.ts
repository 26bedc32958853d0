import { stableJson } from "../../../kit/stable-json.ts";
import { nodeReportSchema } from "../../../model/observed/node-record.ts";
import { HEARTBEATS_FILE, liveReportPath } from "../../../model/observed/observed-layout.ts";
import { STORED_FORMAT } from "../../../model/observed/stored-format.ts";
import { unitOfItem } from "../../../observed/recorded-items.ts";
import type { ObservedFiles } from "../../../ports/observed-store.ts";
import { isLoose, type Loose, parseLoose, raiseFormat } from "./older-document.ts";

/** Returns the converted text, or null if the file is of no older format. */
export function convertHeartbeats(live: ObservedFiles): string | null {
  const file = raiseFormat(parseLoose(live.read(HEARTBEATS_FILE)));
  if (file === null) return null;
  if (!isLoose(file.nodes)) return `${stableJson(file)}\n`;

  const nodes = Object.entries(file.nodes).map(([node, heartbeat]) => {
    if (!isLoose(heartbeat) || !isLoose(heartbeat.drift_audits)) return [node, heartbeat];
    return [node, { ...heartbeat, drift_audits: countEachDifference(heartbeat.drift_audits, node, live) }];
  });
  return `${stableJson({ ...file, nodes: Object.fromEntries(nodes) })}\n`;
}

const WHOLE_UNIT = " undefined";

/** Version 0.2.0 stored one count for all differences of a unit. The node's report says which those were. */
function countEachDifference(counts: Loose, node: string, live: ObservedFiles): Loose {
  const exact = Object.entries(counts).filter(([key]) => !key.endsWith(WHOLE_UNIT));
  if (exact.length === Object.keys(counts).length) return counts;

  const report = { ...parseLoose(live.read(liveReportPath(node))), v: STORED_FORMAT };
  const spread = (nodeReportSchema.safeParse(report).data?.items ?? []).flatMap((item) => {
    const count = counts[unitOfItem(item) + WHOLE_UNIT];
    return count === undefined ? [] : [[`${unitOfItem(item)} ${item.resource.id}`, count] as const];
  });
  return Object.fromEntries([...spread, ...exact]);
}
