import { describeSharingAnswers } from "../../../desired/secret-sharing.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlanFinding } from "../../../model/document/plan-document.ts";
import { formatAdvice, formatCommand } from "../../../model/next-step.ts";
import { ownerOf, unitOfOwner } from "../../../model/unit.ts";
import {
  type ForecastInput,
  forecastRotations,
  forecastUndeclaredRotations,
  type RotationForecast,
} from "../../../plan/fleet/rotation-forecast.ts";
import { Availability } from "../../../plan/waves/availability.ts";
import { listRenamedDrains } from "../../../plan/waves/renamed-drains.ts";
import { waveConcurrency } from "../../../plan/waves/wave-concurrency.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import { nodeDurations } from "./expected-duration.ts";

/** Says where a change on one node breaks another until that follows: a shared password, or a name in a load balancer. */
export function crossNodeWarnings(source: ForecastInput): readonly PlanFinding[] {
  const forecasts = forecastRotations(source);
  return [
    ...forecastUndeclaredRotations(source).map(undeclaredWarning),
    ...forecasts.filter(({ obstacle }) => obstacle !== null).map(waitWarning),
    ...forecasts.map((forecast) => gapWarning(forecast, source)),
    ...renameWarnings(source),
  ];
}

const NO_PLACE = { file: null, line: null };

function undeclaredWarning(secret: string): PlanFinding {
  return {
    code: "rotation-waits",
    message: `no role gets the new value of ${secret} until the fleet says how they share it`,
    hint: `Say how: ${describeSharingAnswers(secret)}.`,
    ...NO_PLACE,
  };
}

function waitWarning({ secret, setter, client, stage, obstacle }: RotationForecast): PlanFinding {
  const where = stage === null ? "" : ` in ${stage}`;
  return {
    code: "rotation-waits",
    message: `${setter.id} waits${where} until ${client.id} can follow, which ${obstacle}; the old value of ${secret} still works`,
    hint: formatAdvice([{ do: "start", unit: setter.id, needsReason: true, before: "After a leak: " }]),
    ...NO_PLACE,
  };
}

function gapWarning(forecast: RotationForecast, source: ForecastInput): PlanFinding {
  const { secret, setter, client, nodes } = forecast;
  const seconds = estimateGapSeconds(forecast, source);
  return {
    code: "rotation-gap",
    message: `${client.id} on ${abbreviateList(nodes)} has the old value of ${secret} from when ${setter.id} sets the new one until its own turn, for about ${seconds} s`,
    hint: `Two logins avoid the gap: ${formatCommand("manual", "shared-passwords")}`,
    ...NO_PLACE,
  };
}

/** The last client changes after the setter's wait for its health, and after the turns of the other clients. */
function estimateGapSeconds({ setter, client, nodes }: RotationForecast, source: ForecastInput): number {
  const { state, observedState } = source;
  const recorded = nodeDurations(observedState);
  const turnMs = ({ id, targets }: RotationForecast["client"]): number =>
    Math.max(recorded.get(id) ?? 0, assignmentIn(state, id, targets[0]?.node ?? "")?.healthWaitMs ?? 0, 1000);

  const { limit, groupOf, max } = waveConcurrency([client], state.fleet.rollout.parallel, () => true);
  const { maxUnavailable = limit } = state.roles.get(ownerOf(client.id))?.rollout ?? {};
  const atOnce = Math.max(1, Math.min(limit, maxUnavailable, max(groupOf({ node: nodes[0] ?? "" }))));
  // The canary has a turn of its own.
  const turns = 1 + Math.ceil((nodes.length - 1) / atOnce);
  return Math.ceil((turnMs(setter) + turns * turnMs(client)) / 1000);
}

function renameWarnings({ plan, state, baseState, observedState, now }: ForecastInput): readonly PlanFinding[] {
  if (baseState === null) return [];

  const availability = new Availability(state, observedState, now);
  return listRenamedDrains(state, baseState, availability).map(({ node, formerName, role, hosts }) => {
    const changes = plan.units
      .filter(({ cells }) => cells.some((cell) => cell.state === "pending" && hosts.includes(cell.node)))
      .map(({ unit }) => unit.id);
    return {
      code: "drain-renamed",
      message: `the drain of ${unitOfOwner(role.name)} passes the name ${node} instead of ${formerName} from the merge on, and fails until ${abbreviateList(hosts)} knows it`,
      hint:
        changes.length === 0
          ? "Rename it in the load balancer too."
          : `Let ${abbreviateList(changes)} finish before ${node} is changed or restarted.`,
      ...NO_PLACE,
    };
  });
}
