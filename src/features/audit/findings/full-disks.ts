import type { NodeWork } from "../../../engine/node/node-work.ts";
import type { ObservedNode } from "../../../engine/node/observe-node.ts";
import { type FullDisk, isAlmostFull } from "../../../model/node/machine-usage.ts";
import { mergeQueries, NO_QUERIES } from "../../../model/node/node-query.ts";
import { MACHINE_USAGE, readMachineUsage } from "../../../shell/queries/machine-usage.ts";

export function withUsageQuery(work: NodeWork): NodeWork {
  if (work.node.os !== "linux") return work;
  return { ...work, queries: mergeQueries([work.queries, { ...NO_QUERIES, probes: [MACHINE_USAGE] }]) };
}

export function findFullDisks({ work, facts }: ObservedNode): readonly FullDisk[] {
  const { disks } = readMachineUsage(facts);
  return disks.filter(isAlmostFull).map((disk) => ({ ...disk, node: work.node.name }));
}
