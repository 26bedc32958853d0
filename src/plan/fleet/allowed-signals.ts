import { checkSignal } from "../rollout/fold-rollout-signal.ts";
import type { RequestedSignal, Rollout } from "../rollout/rollout.ts";
import { isSettledStatus, type UnitStatus } from "./unit-status.ts";

/** A signal that an operator can send to a rollout now. */
export interface AllowedSignal {
  readonly command: string;
  /** A short description of what the signal does. */
  readonly effect: string;
}

/**
 * Returns the signals that an operator can send now, except those that the status hint already suggests. Each is
 * checked with `checkSignal`, so none will be refused.
 */
export function allowedSignals(
  rollout: Rollout,
  status: Pick<UnitStatus, "standing" | "hint">,
): readonly AllowedSignal[] {
  if (isSettledStatus(status)) return [];
  const { unit } = rollout;
  const failed = [...rollout.failures.keys()];
  const command = (words: string) => `rollcall rollout ${words}`;
  const why = '--reason "…"';
  const known: readonly (AllowedSignal & RequestedSignal)[] = [
    way("retry", command(`retry ${unit}`), "retries the failed nodes"),
    way("resume", command(`resume ${unit}`), "continues"),
    {
      ...way("skip", command(`skip ${unit} ${failed.slice(0, 5).join(" ")} ${why}`), "continues without them"),
      nodes: failed,
    },
    way("force", command(`force ${unit} ${why}`), "continues without their verification"),
    ...(rollout.reason?.code === "health-unknown"
      ? [way("rollback", command(`rollback ${unit}`), "restores the previous version")]
      : []),
    way("pause", command(`pause ${unit}`), "starts no further wave"),
    way("cancel", command(`cancel ${unit}`), "stops it; applied changes stay"),
  ];
  const named = new Set(status.hint.split(", or "));
  const useful = known.filter((one) => !named.has(one.command) && checkSignal(rollout, one).allowed);
  return useful.map(({ command: one, effect }) => ({ command: one, effect }));
}

function way(signal: RequestedSignal["signal"], command: string, effect: string): AllowedSignal & RequestedSignal {
  return { signal, nodes: [], acceptAlreadyTrue: false, command, effect };
}
