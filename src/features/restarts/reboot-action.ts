import type { ObservedNode } from "../../engine/node/observe-node.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { withLostUnits } from "../../engine/visit/lost-units.ts";
import { rebootNode, withBootedKernel } from "../../engine/visit/needed-reboot.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { ActionAttempt, ActionOnNode, OperatorAction } from "./actions/contract.ts";
import { finishRestart } from "./finish-restart.ts";
import { judgeRestartedNode } from "./judge-restarted-node.ts";

const BOOT = "boot";

export const REBOOT_ACTION: OperatorAction = {
  name: "reboot",
  interrupts: true,
  needsFinishedChanges: true,
  prepare: () => ({
    arguments: {},
    whyUnfit: () => null,
    targets: () => ({ services: [], stops: [] }),
    instancesOf: ({ facts }) => ({ [BOOT]: facts.identity.bootId ?? "" }),
    perform: rebootOnce,
    recheck: (observed, run) => judgeRestartedNode(observed, "reboot", run),
  }),
};

async function rebootOnce(
  { isolation, current, digest, isDue }: ActionAttempt,
  run: RunContext,
): Promise<ActionOnNode> {
  const booted = isDue(BOOT) ? await reboot(current, digest, run) : null;
  if (booted !== null && "outcome" in booted) return { outcome: booted, after: current };
  const rest = { current: booted ?? current, steps: [], booted: booted ?? isolation.before };
  const { outcome: judged, after } = await finishRestart(isolation, rest, run);
  if (after === null) return { outcome: judged, after };
  const outcome = await withLostUnits(judged, after, { digest, wasReported: false }, run);
  return { outcome: booted === null ? outcome : withBootedKernel(outcome, booted), after };
}

async function reboot(current: ObservedNode, digest: string, run: RunContext): Promise<ObservedNode | NodeOutcome> {
  const { bootId } = current.facts.identity;
  if (bootId !== null) return rebootNode(current, { bootId, digest }, run);
  const message = "it reports no boot id, so a reboot could not be verified";
  return { node: current.work.node.name, outcome: "failed", message };
}
