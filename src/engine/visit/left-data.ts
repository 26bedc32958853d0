import { abbreviateList } from "../../kit/text.ts";
import { listVerifiedNames } from "../../model/observed/verified-names.ts";
import { ownerOf } from "../../model/unit.ts";
import type { NodeWork } from "../node/node-work.ts";

/** Names the data that the visited roles no longer declare on this node. */
export function describeStayingData({ leftData = [], markers = [], only }: NodeWork): string {
  const visited = markers.filter(({ unit }) => only === null || only.has(ownerOf(unit)));
  const names = visited.flatMap(listVerifiedNames).filter((name) => leftData.includes(name));
  return names.length === 0 ? "" : `the data of ${abbreviateList(names)} stays on the node`;
}
