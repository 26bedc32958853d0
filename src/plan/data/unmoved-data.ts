import type { DesiredState } from "../../desired/desired-state.ts";
import { listVerifiedNames } from "../../model/observed/verified-names.ts";
import { type DataHolder, type Known, listDataHolders, sharesStage } from "./data-ledger.ts";
import { listFormerData } from "./renamed-moves.ts";

/** Data that main has taken off a node, and for which another node waits. */
export interface UnmovedData {
  /** Such as `compose:shop` or `directory:/var/lib/notes`. */
  readonly data: string;
  /** The node that has it, by its present name. */
  readonly from: string;
  /** The units that have verified it there, and have not been released. */
  readonly units: readonly string[];
  /** The nodes that wait. */
  readonly to: readonly string[];
}

/**
 * Lists the moves whose data has not arrived. Their units have to keep running on the old node, because that still serves,
 * and takes the last backup. A move ends when a waiting node has verified its role, or when none waits any more.
 */
export function listUnmovedData(state: DesiredState, known: Known): readonly UnmovedData[] {
  const holders = listDataHolders(state, known);
  const entries = holders.filter(({ note }) => note === undefined);
  const waiting = entries.filter((entry) => entry.state === "awaited");
  if (waiting.length === 0) return [];

  const waitsFor = (target: DataHolder, source: DataHolder): boolean => {
    const names = [target.data, ...listFormerData(target.data, holders).map(({ data }) => data)];
    return names.includes(source.data) && sharesStage(target, source);
  };

  return entries
    .filter((entry) => entry.state === "held" && !entry.isDeclared)
    .map((source) => {
      const markers = [source.node, ...source.aliases].flatMap((name) => known.states.get(name)?.markers ?? []);
      return {
        data: source.data,
        from: source.node,
        units: markers.filter((marker) => listVerifiedNames(marker).includes(source.data)).map(({ unit }) => unit),
        to: waiting.filter((target) => waitsFor(target, source)).map(({ node }) => node),
      };
    })
    .filter(({ to }) => to.length > 0);
}
