import type { DesiredState } from "../../desired/desired-state.ts";
import { parseUnit } from "../../model/unit.ts";
import { type MetricsFormat, metricsText } from "../../render/telemetry/metrics.ts";
import { type BoardPorts, readBoard } from "../plan/read-board.ts";
import { type CommandResult, EXIT } from "../result.ts";

/** `metrics`: what the record says, for a monitoring system to read. */
export async function runMetrics(ports: BoardPorts, format?: MetricsFormat): Promise<CommandResult> {
  const read = await readBoard(ports);
  if ("exitCode" in read) return read;
  const metrics = metricsText(read.board, read.observedState.rollouts, profileOf(read.state), format);
  return { exitCode: EXIT.ok, document: { metrics }, text: () => metrics };
}

/** What metrics call the profile of a unit: of an upgrade the one whose nodes it is for, of all else the unit itself. */
export function profileOf({ parcels }: Pick<DesiredState, "parcels">): (unit: string) => string {
  return (unit) => {
    const { kind, name = "" } = parseUnit(unit) ?? {};
    const change = kind === "parcel" ? parcels.get(name)?.change : undefined;
    return change?.kind === "upgrade" ? change.profile : unit;
  };
}
