import type { Marker } from "./marker.ts";

/** Names the resources that a unit has verified on a node, as the data ledger would, such as `compose:shop`. */
export function listVerifiedNames({ result, proved }: Marker): readonly string[] {
  const resources = result === "released" ? [] : (proved?.resources ?? []);
  return resources.flatMap(({ type, removal }) => (removal ? `${type}:${removal.name ?? removal.path}` : []));
}
