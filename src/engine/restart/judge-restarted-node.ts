import type { StepResult, UnitFact } from "../../model/node/node-facts.ts";
import type { Step } from "../../model/node/node-operation.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { declaredServices, type StartedUnit, startedUnits } from "../../plan/restart/declared-services.ts";
import { isUnitActive } from "../../resources/systemd-unit/unit-state.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { determineNodeOutcome, outputFilter } from "../visit/determine-node-outcome.ts";
import { errorSummary, hasCrashed } from "../visit/service-failures.ts";

interface SentSteps {
  readonly before: ObservedNode;
  readonly steps: readonly Step[];
  readonly results: readonly StepResult[];
}

/**
 * Judges a node by its services and health checks alone, since a restart repairs no drift. Those of the observed roles must
 * work even if they did not before, or a restart that cures nothing would go on to every node.
 */
export function judgeRestartedNode(
  after: ObservedNode,
  action: "restart" | "reboot",
  { secrets }: Pick<RunContext, "secrets">,
  { before, steps, results }: SentSteps = { before: after, steps: [], results: [] },
): NodeOutcome {
  const redact = (text: string): string => secrets.redact(text);
  const outcome = determineNodeOutcome({
    before: { ...before, entries: [] },
    after: { ...after, entries: [] },
    steps,
    results,
    recorded: true,
    redact,
  });
  if (results.some(({ state }) => state !== "done")) return outcome;
  const [message] = after.work.roles
    .flatMap(action === "reboot" ? startedUnits : declaredServices)
    .flatMap((service) => describeStoppedUnit(service, after, action, outputFilter(after, redact)) ?? []);
  return message === undefined ? outcome : { ...outcome, outcome: "not-converged", message };
}

function describeStoppedUnit(
  { unit }: StartedUnit,
  { facts }: ObservedNode,
  action: string,
  redact: (text: string) => string,
): string | null {
  const own = facts.units.get(unitKey(unit));
  const parts = (own?.parts ?? []).flatMap((name) => facts.units.get(unitKey({ ...unit, name })) ?? []);
  const crashed = [...(own === undefined || isJob(own) ? [] : [own]), ...parts].find(hasCrashed);
  if (crashed !== undefined) {
    const log = errorSummary(crashed.said, redact);
    return `${crashed.id} did not stay up after the ${action}${log === "" ? "" : `: ${log}`}`;
  }
  if (own !== undefined && (isUnitActive(own) || isJob(own))) return null;
  const cause = action === "reboot" && own?.unitFileState === "disabled" ? "; declare it with enabled: true" : "";
  return `${unit.name} is not running after the ${action}${cause}`;
}

/** A oneshot unit that does not remain active is a job, such as a migration. Restarting it would repeat its work. */
export function isJob(fact: UnitFact | undefined): boolean {
  return fact?.type === "oneshot" && !fact.remainAfterExit;
}
