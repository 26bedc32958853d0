import type { DesiredState } from "../../desired/desired-state.ts";
import { parseUnit } from "../../model/unit.ts";
import { type CommandResult, EXIT } from "../../output/result.ts";
import { type BoardPorts, readBoard } from "../board/read-board.ts";
import { type MetricsFormat, metricsText } from "./metrics-text.ts";

/** Runs `metrics`, which prints the observed state as metrics for a monitoring system. */
export async function runMetrics(ports: BoardPorts, format?: MetricsFormat): Promise<CommandResult> {
  const read = await readBoard(ports);
  if ("exitCode" in read) return read;

  const metrics = metricsText(
    read.board,
    read.observedState.rollouts,
    metricProfileLookup(read.state),
    format,
    read.readUpdates(),
  );
  return { exitCode: EXIT.ok, document: { metrics }, text: () => metrics };
}

/**
 * Returns a lookup for a unit's `profile` metric label: the service profile for an upgrade, and otherwise the unit ID.
 */
export function metricProfileLookup({ parcels }: Pick<DesiredState, "parcels">): (unit: string) => string {
  return (unit) => {
    const { kind, name = "" } = parseUnit(unit) ?? {};
    const change = kind === "parcel" ? parcels.get(name)?.change : undefined;
    return change?.kind === "upgrade" ? change.profile : unit;
  };
}
