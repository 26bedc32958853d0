import { abbreviateList } from "../../kit/text.ts";
import { formatStep } from "../../model/next-step.ts";
import { describeUnitConflict, ENGINE_RESTARTED } from "../../model/node/failure-messages.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { WITHHELD } from "../../plan/drift/withheld.ts";
import { isInCrashLoop } from "../../plan/isolation/faults.ts";
import { declaredService, isServiceType } from "../../resources/declared-services.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import type { Unit } from "../../units/contract.ts";
import { isParcel, isReboot } from "../../units/unit-predicates.ts";
import type { ObservedNode } from "../node/observe-node.ts";
import type { RunContext } from "../node/run-context.ts";
import { explainError, outputFilter, serviceLogSummary } from "../visit/determine-node-outcome.ts";
import type { Damage } from "./confirm-damage.ts";

type Failure = Pick<NodeOutcome, "outcome" | "message" | "cause">;

/**
 * Fails a visit that has damaged the node, and otherwise returns the same outcome. `first` is the first observation after
 * the change, because later ones may have only newer log lines.
 */
export function withDamage(
  outcome: NodeOutcome,
  { broken, closed }: Damage,
  { unit, first }: { readonly unit: Unit; readonly first: ObservedNode },
  run: RunContext,
): NodeOutcome {
  if (isReboot(unit) && broken.length > 0) return withUndoneByReboot(outcome, broken);
  if (outcome.outcome !== "converged") return outcome;
  if (broken.length > 0) return { ...outcome, ...failureOf(unit, broken, first, run) };

  const lost = closed.flatMap((address) =>
    address.isAssigned ? `${address.unit} no longer listens on ${address.address}` : [],
  );
  if (lost.length === 0) return outcome;

  const advice =
    "see its log; if it started before the address existed, restart it and order it after the network, or retry to go on without that address";
  return { ...outcome, outcome: "not-converged", message: `${abbreviateList(lost)}: ${advice}` };
}

function failureOf(unit: Unit, broken: readonly DriftEntry[], after: ObservedNode, { secrets }: RunContext): Failure {
  const redact = outputFilter(after, (text) => secrets.redact(text));
  const crashed = broken.find(
    (entry) => isInCrashLoop(entry) || declaredService(entry.resource.spec)?.state(after.facts)?.crashed,
  );
  const summary = crashed === undefined ? "" : serviceLogSummary(crashed, { after, redact });
  const log = summary === "" ? "" : `: ${summary}`;
  if (!isParcel(unit)) {
    const { wasEngineRestarted } = after.facts;
    const message = `${wasEngineRestarted ? `${ENGINE_RESTARTED}; ` : ""}it broke ${describeBroken(broken)}${log}`;
    return {
      outcome: "not-converged",
      message,
      cause: { kind: "damage", ...(wasEngineRestarted && { nodeFault: "engine-restarted" }) },
    };
  }

  // A crashed service means that a parcel failed, rather than that two units conflict.
  if (crashed !== undefined) return { outcome: "not-converged", message: `${nameOf(crashed)} crashed${log}` };
  const conflicts = broken.map(
    (entry) =>
      `${describeUnitConflict(unitOfOwner(entry.role.name), entry.item.resource.id)} (${reasonOf(entry)})${explainError(entry)}`,
  );
  const units = [...new Set(broken.map(({ role }) => unitOfOwner(role.name)))];
  return { outcome: "conflict", message: [...new Set(conflicts)].join("; "), cause: { kind: "conflict", units } };
}

/** If a service has already failed the reboot, the other resources are named as a likely cause. */
function withUndoneByReboot(outcome: NodeOutcome, lost: readonly DriftEntry[]): NodeOutcome {
  const hasFailed = outcome.outcome === "not-converged";
  if (outcome.outcome !== "converged" && !hasFailed) return outcome;
  const named = lost.filter(({ resource }) => !hasFailed || !isServiceType(resource.spec.type));
  if (named.length === 0) return outcome;
  const remedy = named.some(isBelowRun) ? " with a file in /etc/tmpfiles.d, because every boot empties /run" : "";
  const advice = `repair it with ${formatStep({ do: "apply", nodes: [outcome.node] })}, and make the role last through a boot${remedy}`;
  const message = `${hasFailed ? `${outcome.message}; ` : ""}the reboot undid ${abbreviateList(named.map(nameOf))}; ${advice}`;
  return { ...outcome, outcome: "not-converged", message };
}

function isBelowRun({ resource }: DriftEntry): boolean {
  return /^(\/var)?\/run\//.test(declaredPath(resource) ?? "");
}

export function describeBroken(broken: readonly DriftEntry[]): string {
  return abbreviateList(broken.map((entry) => `${nameOf(entry)} (${reasonOf(entry)})`));
}

function nameOf({ item, role }: DriftEntry): string {
  return `${item.resource.id} of ${unitOfOwner(role.name)}`;
}

function reasonOf({ finding }: DriftEntry): string {
  return finding.reasons.find((reason) => reason !== WITHHELD) ?? "differs";
}
