import type { ObservedNode } from "../../engine/node/observe-node.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { determineNodeOutcome, outputFilter } from "../../engine/visit/determine-node-outcome.ts";
import { errorSummary } from "../../engine/visit/service-failures.ts";
import type { StepResult } from "../../model/node/node-facts.ts";
import type { Step } from "../../model/node/node-operation.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { DeclaredService } from "../../resources/declared-services.ts";
import { restartedServices, startedServices } from "../../resources/declared-services.ts";

interface SentSteps {
  readonly before: ObservedNode;
  readonly steps: readonly Step[];
  readonly results: readonly StepResult[];
  /** The first reading after a reboot. Later ones have only the log lines of the health wait, and so miss a failure at boot. */
  readonly booted?: ObservedNode;
}

/**
 * Judges a node by its services and health checks alone, since a restart repairs no drift. Those of the observed roles must
 * work even if they did not before, or a restart that cures nothing would go on to every node.
 */
export function judgeRestartedNode(
  after: ObservedNode,
  action: "restart" | "reboot",
  { secrets }: Pick<RunContext, "secrets">,
  { before, steps, results, booted = after }: SentSteps = { before: after, steps: [], results: [] },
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
    .flatMap(action === "reboot" ? startedServices : restartedServices)
    .flatMap(
      (service) => describeStoppedService(service, { after, booted }, action, outputFilter(after, redact)) ?? [],
    );
  return message === undefined ? outcome : { ...outcome, outcome: "not-converged", message };
}

function describeStoppedService(
  service: DeclaredService,
  { after, booted }: Record<"after" | "booted", ObservedNode>,
  action: string,
  redact: (text: string) => string,
): string | null {
  const state = service.state(after.facts);
  if (state?.isJob) return null;
  if (state?.crashed) {
    const lines = [...(service.state(booted.facts)?.crashed?.log ?? []), ...state.crashed.log];
    const log = errorSummary(lines, redact);
    return `${state.crashed.name} did not stay up after the ${action}${log === "" ? "" : `: ${log}`}`;
  }
  if (state?.isUp) return null;

  const advice = action === "reboot" && state?.bootAdvice ? `; ${state.bootAdvice}` : "";
  return `${service.name.name} is not running after the ${action}${advice}`;
}
