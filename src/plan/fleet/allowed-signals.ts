import { formatAction, type NextStep } from "../../model/next-step.ts";
import { checkSignal } from "../rollout/fold-rollout-signal.ts";
import type { RequestedSignal, Rollout } from "../rollout/rollout.ts";
import { isSettledStatus, type UnitStatus } from "./unit-status.ts";

/** A signal that an operator can send to a rollout now. */
export interface AllowedSignal {
  readonly step: NextStep;
  /** A short description of what the signal does. */
  readonly effect: string;
}

/**
 * Returns the signals that an operator can send now, except those that the status already suggests. Each is
 * checked with `checkSignal`, so none will be refused.
 */
export function allowedSignals(
  rollout: Rollout,
  status: Pick<UnitStatus, "standing" | "advice">,
): readonly AllowedSignal[] {
  if (isSettledStatus(status)) return [];

  const { unit } = rollout;
  const failed = [...rollout.failures.keys()];
  const mayRollBack = rollout.reason?.code === "health-unknown";
  const known: readonly Candidate[] = [
    { step: { do: "retry", unit }, effect: "retries the failed nodes" },
    { step: { do: "resume", unit }, effect: "continues" },
    { step: { do: "skip", unit, nodes: failed.slice(0, 5), needsReason: true }, effect: "continues without them" },
    { step: { do: "force", unit, needsReason: true }, effect: "continues without their verification" },
    ...(mayRollBack
      ? [
          {
            step: { do: "rollback", unit, effect: "undoes the upgrade" },
            effect: "restores the previous version",
          } as const,
        ]
      : []),
    { step: { do: "pause", unit }, effect: "starts no further wave" },
    { step: { do: "cancel", unit }, effect: "stops it; applied changes stay" },
  ];

  return known.filter(({ step }) => {
    const signal = { signal: step.do, nodes: step.do === "skip" ? failed : [], acceptAlreadyTrue: false };
    return (
      !status.advice.some((named) => formatAction(named) === formatAction(step)) && checkSignal(rollout, signal).allowed
    );
  });
}

interface Candidate extends AllowedSignal {
  readonly step: NextStep & { readonly do: RequestedSignal["signal"] };
}
