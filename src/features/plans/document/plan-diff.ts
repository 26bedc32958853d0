import { stableJson } from "../../../kit/stable-json.ts";
import type { PlanDocument, PlannedItem } from "../../../model/document/plan-document.ts";
import { plannedVisits } from "../../../plan/document/planned-visits.ts";

/** One difference between the reviewed plan and a fresh plan. */
export interface PlanDifference {
  readonly code: "gone" | "new" | "changed";
  readonly unit: string;
  readonly node: string;
  /** The name of the resource. */
  readonly subject: string;
  /** The old and new action, such as `write → none`. */
  readonly text: string;
}

/** Returns all differences between two plans, whether or not they escalate, sorted by unit, node and resource. */
export function diffPlans(reviewed: PlanDocument, fresh: PlanDocument): readonly PlanDifference[] {
  const before = byPlace(reviewed);
  const after = byPlace(fresh);
  const places = [...new Set([...before.keys(), ...after.keys()])].sort();
  return places.flatMap((place): PlanDifference[] => {
    const was = before.get(place);
    const is = after.get(place);
    const at = was ?? is;
    if (at === undefined || (was !== undefined && is !== undefined && actionKey(was.item) === actionKey(is.item)))
      return [];
    const code = was === undefined ? "new" : is === undefined ? "gone" : "changed";
    const text = describeChange(was?.item, is?.item);
    return [{ code, unit: at.unit, node: at.node, subject: at.item.resource, text }];
  });
}

/** A trust change or a schedule that only one of two plans has. They belong to no visit. */
export interface TrustDifference {
  readonly code: "gone" | "new";
  readonly subject: string;
  readonly nodes: readonly string[];
}

/** Returns the trust changes and schedules in which two plans differ. One that has another value counts as new. */
export function diffTrust(reviewed: PlanDocument, fresh: PlanDocument): readonly TrustDifference[] {
  const entriesOf = ({ trust, schedules = [] }: PlanDocument) => [
    ...trust.map(({ code, subject, nodes, from, to }) => ({
      key: stableJson([code, subject, nodes, from, to]),
      subject: `${code} ${subject}`.trim(),
      nodes,
    })),
    ...schedules.map(({ unit, digest, nodes }) => ({
      key: stableJson([unit, digest, nodes]),
      subject: `schedule ${unit}`,
      nodes,
    })),
  ];
  const before = entriesOf(reviewed);

  const after = entriesOf(fresh);
  const old = new Set(before.map(({ key }) => key));
  const now = new Set(after.map(({ key }) => key));

  const added = after.filter(({ key }) => !old.has(key));
  const replaced = new Set(added.map(({ subject, nodes }) => stableJson([subject, nodes])));
  const gone = before.filter(({ key, subject, nodes }) => !now.has(key) && !replaced.has(stableJson([subject, nodes])));
  return [
    ...added.map(({ subject, nodes }) => ({ code: "new" as const, subject, nodes })),
    ...gone.map(({ subject, nodes }) => ({ code: "gone" as const, subject, nodes })),
  ];
}

function byPlace(document: PlanDocument) {
  return new Map(
    [...plannedVisits(document)].map((visit) => [
      `${visit.unit}\n${visit.node}\n${visit.item.role} ${visit.item.resource}`,
      visit,
    ]),
  );
}

/** Serializes what an item does, ignoring its basis, explanation and file diff. */
function actionKey({ basis: _basis, why: _why, content: _content, ...done }: PlannedItem): string {
  return stableJson(done);
}

/** Names what differs if both plans have the same action, because `write → write` would say nothing. */
function describeChange(was: PlannedItem | undefined, is: PlannedItem | undefined): string {
  const from = describeAction(was);
  const to = describeAction(is);
  if (from !== to || was === undefined || is === undefined) return `${from} → ${to}`;
  const keys = Object.keys({ ...was.params, ...is.params }).filter(
    (key) => stableJson(was.params[key] ?? null) !== stableJson(is.params[key] ?? null),
  );
  const names = new Set(keys.map((key) => (key === "sha256" || key === "size" ? "content" : key)));
  return `${to}, with different ${[...names].join(", ") || "details"}`;
}

function describeAction(item: PlannedItem | undefined): string {
  return item === undefined ? "none" : `${item.verb} (${item.reasons.join(", ")})`;
}
