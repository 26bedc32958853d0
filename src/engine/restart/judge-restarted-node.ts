import { sha256Hex } from "../../kit/digest.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { StepResult, UnitFact } from "../../model/node/node-facts.ts";
import type { Step } from "../../model/node/node-operation.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { declaredServices, type StartedUnit, startedUnits } from "../../plan/restart/declared-services.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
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

/** The note that says that the others are complete. An attempt that an earlier release began lacks it. */
const NOTED = "differences";

/** Returns a note for each resource that differs, in the form of a marker's `instances`. */
export function noteDifferences(observed: ObservedNode): Readonly<Record<string, string>> {
  return Object.fromEntries([NOTED, ...differences(observed).map(noteOf)].map((note) => [note, ""]));
}

/** Fails a reboot after which a resource differs that matched before. `notes` come from {@link noteDifferences}. */
export function withLostResources(
  outcome: NodeOutcome,
  after: ObservedNode,
  notes: Readonly<Record<string, string>>,
): NodeOutcome {
  const lost = differences(after).filter((entry) => !(noteOf(entry) in notes));
  if (outcome.outcome !== "converged" || !(NOTED in notes) || lost.length === 0) return outcome;
  const names = lost.map(({ item, role }) => `${item.resource.id} of ${unitOfOwner(role.name)}`);
  const advice = `repair it with rollcall apply ${outcome.node}, and make the role last through a boot`;
  return { ...outcome, outcome: "not-converged", message: `the reboot undid ${abbreviateList(names)}; ${advice}` };
}

/** Health checks have their own rules, and a job is not expected to run at boot. */
function differences({ entries, facts }: ObservedNode): readonly DriftEntry[] {
  return entries.filter(({ finding, release, resource: { spec } }) => {
    const unit = resourceType(spec.type).unit?.(spec);
    if (unit !== undefined && isJob(facts.units.get(unitKey(unit)))) return false;
    return finding.severity !== "warn" && release === undefined && !isHealthCheck(spec);
  });
}

/** A resource's id can be longer than a marker allows. */
function noteOf({ role, resource }: DriftEntry): string {
  return `differs ${sha256Hex(`${role.name} ${(resource.shown ?? resource).spec.id}`).slice(0, 12)}`;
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
