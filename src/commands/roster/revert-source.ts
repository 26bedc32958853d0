import { findRevertedRelease, type Release } from "../../engine/releases/list-releases.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Ports } from "../ports.ts";
import { historyOf } from "./revert-guards.ts";

/** Returns the newest release that the last stage has verified, and that differs from what these files declare. */
export async function findLastGoodRelease(
  ports: Pick<Ports, "repository" | "history">,
  now: DesiredFiles,
  unit: string,
  known: ObservedState,
): Promise<Release | undefined> {
  const own = await historyOf(ports, now, known);
  // Files that are not valid differ from every release, and have no nodes of their own.
  const reconciled = own === null && known.reconciled ? await ports.repository.at(known.reconciled.commit) : undefined;
  const fleet = reconciled ? await historyOf(ports, reconciled, known) : own;
  return fleet === null ? undefined : findRevertedRelease(unit, own?.state ?? null, fleet);
}
