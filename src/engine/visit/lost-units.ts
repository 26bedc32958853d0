import { abbreviateList } from "../../kit/text.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import { FIREWALL, type LostUnit, lostUnitsQuery, NETWORK, readLostUnits } from "../../shell/queries/lost-units.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { outputFilter } from "./determine-node-outcome.ts";
import { errorSummary } from "./service-failures.ts";

const LOST_FIREWALL = `the firewall did not come back after the reboot: its rules are in ${STATE_DIRECTORY}/firewall-before-reboot, so load them and make a role load them at boot, or retry to go on without them`;

interface Reboot {
  /** The digest of the rollout. The node answers only if that rollout made its last reboot. */
  readonly digest: string;
  /** Whether an earlier attempt has already failed after this reboot. Units that no boot starts fail only once. */
  readonly wasReported: boolean;
}

/** Fails an otherwise good reboot if a service, mount, container, firewall or route from before it is gone, even if no role declares it. */
export async function withLostUnits(
  outcome: NodeOutcome,
  after: ObservedNode,
  { digest, wasReported }: Reboot,
  run: RunContext,
): Promise<NodeOutcome> {
  if (outcome.outcome !== "converged") return outcome;

  const answer = await run.transport.observe(after.work.target, { ...NO_QUERIES, probes: [lostUnitsQuery(digest)] });
  if (answer.kind === "failure")
    return { node: outcome.node, outcome: "unknown", message: `no answer after the reboot: ${answer.message}` };

  const lost = readLostUnits(digest, answer.facts).filter(({ isManual }) => !(isManual && wasReported));
  if (lost.length === 0) return outcome;

  const filter = outputFilter(after, (text) => run.secrets.redact(text));
  const units = lost.filter(({ name }) => name !== FIREWALL && name !== NETWORK);
  const messages = [
    ...lost.filter(({ name }) => name === NETWORK).map(({ log }) => describeLostNetwork(log.map(filter))),
    ...(lost.some(({ name }) => name === FIREWALL) ? [LOST_FIREWALL] : []),
    ...(units.length === 0 ? [] : [describeLostUnits(units, filter)]),
  ];
  return { ...outcome, outcome: "not-converged", message: messages.join("; ") };
}

function describeLostNetwork(settings: readonly string[]): string {
  return `network settings did not come back after the reboot: ${abbreviateList(settings)}; restore them and make a role set them at boot, or retry to go on without them`;
}

function describeLostUnits(lost: readonly LostUnit[], filter: (text: string) => string): string {
  const broken = lost.find(({ isManual }) => !isManual);
  const log = errorSummary(broken?.log ?? [], filter);
  const advice =
    broken === undefined ? adviseOnManualUnits(lost) : `${log === "" ? "" : `${log}; `}${adviseOnBrokenUnit(broken)}`;
  const names = abbreviateList(lost.map(({ name }) => name));
  return `${names} did not come back after the reboot: ${advice}`;
}

function adviseOnBrokenUnit({ name, isContainer }: LostUnit): string {
  return `start or ${isContainer ? "remove" : "disable"} ${name}, then retry`;
}

function adviseOnManualUnits(lost: readonly LostUnit[]): string {
  const remedy = lost.every(({ isContainer }) => isContainer)
    ? "start it and give it a restart policy"
    : "declare it in a role";
  return `nothing starts it at boot, so ${remedy}, or retry to go on without it`;
}
