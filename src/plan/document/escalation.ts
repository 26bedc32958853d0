import { affectedNodes } from "../../model/document/affected-nodes.ts";
import type { PlanDocument } from "../../model/document/plan-document.ts";
import type { TrustChange } from "../../model/document/trust-change.ts";
import { removedServices } from "../../model/node/planned-container.ts";
import { findUnreviewedTrust } from "../trust/unreviewed-trust.ts";
import { restartKindOf } from "./blast-radius.ts";
import { isPurging } from "./planned-item.ts";
import { type PlannedVisit, plannedVisits } from "./planned-visits.ts";
import { unreviewedBaseline } from "./reviewed-plan.ts";

export const ESCALATION_CODES = ["trust", "unit", "node", "destructive", "restart", "risk"] as const;
export type EscalationCode = (typeof ESCALATION_CODES)[number];

export interface Escalation {
  readonly code: EscalationCode;
  /** The affected unit, or an empty string for a trust change. */
  readonly unit: string;
  /** The affected nodes, sorted. Empty if the escalation concerns the whole unit. */
  readonly nodes: readonly string[];
  /** The resource or the code of a trust change. Empty if the escalation concerns the unit or its nodes. */
  readonly subject: string;
  /** A one-line description. */
  readonly text: string;
}

/**
 * Returns what a fresh plan would do beyond the reviewed one: new units or nodes, removals, restarts and trust changes.
 * Other differences do not stop a run. A reviewed target counts as approved even if it was pending at review time.
 */
export function findEscalations(reviewed: PlanDocument, whole: PlanDocument): readonly Escalation[] {
  // A round was reviewed with its schedule, in the merge that added the parcel or the target.
  const fresh = { ...whole, units: whole.units.filter(({ round }) => round === undefined) };
  const known = new Map(reviewed.units.map((unit) => [unit.unit, unit]));
  const found: Escalation[] = [...scheduleEscalations(reviewed, fresh)];
  for (const planned of fresh.units) {
    const { unit, waves, targets, risk } = planned;
    const before = known.get(unit);
    const nodes = [...affectedNodes(planned)].sort();
    // A unit that only waits between stages may belong to an earlier merge.
    if (nodes.length === 0 || (before === undefined && waves.length === 0)) continue;
    if (before === undefined) {
      found.push({ code: "unit", unit, nodes, subject: "", text: `${unit} was not in the reviewed plan` });
      continue;
    }

    const action = (of: typeof targets, node: string) => of.find((target) => target.node === node)?.action;
    const added = nodes.filter((node) => action(before.targets, node) !== action(targets, node));
    if (added.length > 0) {
      found.push({
        code: "node",
        unit,
        nodes: added,
        subject: "",
        text: `${unit} would change nodes that were not reviewed`,
      });
    }

    if (risk === "risky" && before.risk === "safe") {
      found.push({ code: "risk", unit, nodes: [], subject: "", text: `${unit} was reviewed as safe` });
    }
  }

  return [
    ...trustEscalations(reviewed, fresh),
    ...found,
    ...dataEscalations(reviewed, fresh),
    ...itemEscalations(reviewed, fresh),
  ];
}

/** Returns the escalations that stop a run even for a commit that nobody has reviewed. */
export function seriousEscalations(seen: PlanDocument, fresh: PlanDocument): readonly Escalation[] {
  return findEscalations(seen, fresh).filter(
    ({ code }) => code === "destructive" || code === "restart" || code === "trust",
  );
}

/** A fleet's first run has no reviewed plan to compare with, so its removals and restarts must be accepted. */
export function firstRunEscalations(fresh: PlanDocument): readonly Escalation[] {
  return seriousEscalations({ ...unreviewedBaseline(fresh), trust: fresh.trust }, fresh);
}

/** A return below the data is a person's decision only if the reviewed plan warned of it. A run stops the others by itself. */
function dataEscalations(reviewed: PlanDocument, fresh: PlanDocument): readonly Escalation[] {
  const unwarned = new Set(reviewed.units.filter(({ below_data }) => below_data === undefined).map(({ unit }) => unit));

  return fresh.units
    .filter(({ unit }) => unwarned.has(unit))
    .flatMap(({ unit, below_data = [] }) =>
      below_data
        .filter(({ waits }) => !waits)
        .map(
          ({ nodes, reason }): Escalation => ({
            code: "destructive",
            unit,
            nodes,
            subject: "",
            text: `${unit} may be older than its data: ${reason}`,
          }),
        ),
    );
}

function trustEscalations(reviewed: PlanDocument, fresh: PlanDocument): Escalation[] {
  return findUnreviewedTrust(reviewed.trust, fresh.trust).map((change) => ({
    code: "trust",
    unit: "",
    nodes: change.nodes,
    subject: change.code,
    text: trustMovement(change),
  }));
}

function trustMovement({ code, subject, from, to }: TrustChange): string {
  const what = [code, subject].filter((part) => part !== "").join(" ");
  return `${what}: ${from ?? "none"} → ${to ?? "none"}`.replaceAll("\n", "; ");
}

function scheduleEscalations(reviewed: PlanDocument, { schedules = [] }: PlanDocument): readonly Escalation[] {
  return schedules.flatMap(({ unit, digest, is_new, nodes: added }): Escalation[] => {
    const seen = (reviewed.schedules ?? []).filter((schedule) => schedule.unit === unit && schedule.digest === digest);
    if (is_new && seen.length === 0)
      return [{ code: "unit", unit, nodes: added, subject: "", text: `${unit} was not in the reviewed plan` }];
    const known = new Set(seen.flatMap(({ nodes }) => nodes));
    const nodes = added.filter((node) => !known.has(node));
    const text = `${unit} would run on nodes that were not reviewed`;
    return nodes.length === 0 ? [] : [{ code: "node", unit, nodes, subject: "", text }];
  });
}

function itemEscalations(reviewed: PlanDocument, fresh: PlanDocument): Escalation[] {
  const units = new Set(reviewed.units.map(({ unit }) => unit));
  const seen = new Set([...plannedVisits(reviewed)].flatMap(riskyEffects).map(({ key }) => key));
  const found = new Map<string, { readonly escalation: Escalation; readonly nodes: Set<string> }>();
  for (const effect of [...plannedVisits(fresh)].filter(({ unit }) => units.has(unit)).flatMap(riskyEffects)) {
    if (seen.has(effect.key)) continue;
    const { unit, subject, code, node, what } = effect;
    const place = `${what} ${unit} ${subject}`;
    const nodes = (found.get(place)?.nodes ?? new Set<string>()).add(node);
    found.set(place, {
      nodes,
      escalation: { code, unit, subject, nodes: [], text: `${subject} ${what}` },
    });
  }
  return [...found.values()].map(({ escalation, nodes }) => ({ ...escalation, nodes: [...nodes].sort() }));
}

interface RiskyEffect {
  readonly code: "destructive" | "restart";
  readonly unit: string;
  readonly node: string;
  readonly subject: string;
  readonly what: string;
  readonly key: string;
}

/** Lists the removals and restarts that a planned item causes. One item may cause both. */
export function riskyEffects({ unit, node, item }: PlannedVisit): RiskyEffect[] {
  const { resource: subject, kind, verb, params } = item;
  const unavailable = kind === "remove" || verb === "stop" || (verb === "upgrade" && params.downgrade === true);
  const restarts = restartKindOf(item) === "restart";
  const effect = (code: RiskyEffect["code"], what: string): RiskyEffect => ({
    code,
    unit,
    node,
    subject,
    what,
    key: `${what} ${unit} ${node} ${subject}`,
  });

  return [
    ...(unavailable ? [effect("destructive", "would be removed")] : []),
    ...(isPurging(item) ? [effect("destructive", "would be purged")] : []),
    ...removedServices(item).map((service) => effect("destructive", `would lose its service ${service}`)),
    ...(restarts ? [effect("restart", "would be restarted")] : []),
  ];
}
