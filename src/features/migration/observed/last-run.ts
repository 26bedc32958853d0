import { reconciledSchema } from "../../../model/observed/node-record.ts";
import { FLEET_STATE_FILE } from "../../../model/observed/observed-layout.ts";
import { commitId } from "../../../model/recorded-scalar.ts";
import type { ObservedFiles } from "../../../ports/observed-store.ts";
import { parseLoose, raiseFormat } from "./older-document.ts";
import { DRAIN_BASELINE_FILE, REPAIRS_FILE, UPGRADE_BASELINE_FILE } from "./older-files.ts";

/** What the last `reconcile` of an earlier release has left, and what that says about the releases before it. */
export interface LastRun {
  readonly commit: string;
  readonly generation: number;
  /** Whether no release since 0.3.0 has reconciled a new generation. */
  readonly mayHaveSkippedMacs: boolean;
  /** The last commit whose `drain` and `max_unavailable` may have taken effect without a visit. */
  readonly drainBaseline: string | null;
  /** The last generation whose upgrades may have been rolled out without paths, or 0. */
  readonly upgradeBaseline: number;
}

/** Returns null if nothing was reconciled, or if `fleet.json` is unreadable or already converted. */
export function readLastRun(files: ObservedFiles): LastRun | null {
  const reconciled = reconciledSchema.safeParse(raiseFormat(parseLoose(files.read(FLEET_STATE_FILE)))).data;
  if (reconciled === undefined) return null;
  const { commit, generation } = reconciled;

  // A release that wrote level 2 has also written each baseline that the fleet needed. Otherwise one may still be due.
  const repairs = files.read(REPAIRS_FILE);
  const hasAllBaselines = /^level 2$/m.test(repairs ?? "");
  const drains = files.read(DRAIN_BASELINE_FILE)?.trim() ?? (hasAllBaselines ? "" : commit);
  const upgrades = files.read(UPGRADE_BASELINE_FILE)?.trim() ?? (hasAllBaselines ? "0" : "");

  return {
    commit,
    generation,
    mayHaveSkippedMacs: repairs === undefined,
    drainBaseline: commitId.safeParse(drains).data ?? null,
    upgradeBaseline: /^\d{1,15}$/.test(upgrades) ? Number(upgrades) : generation,
  };
}
