import type { Node } from "../../desired/desired-state.ts";
import type { RecordedItem } from "../../observed/recorded-items.ts";
import type { KeptProperty } from "../../resources/capabilities/keep.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { TRIGGERED_REASONS } from "../../resources/due-restart.ts";
import { resourceType } from "../../resources/index.ts";
import { bindResource, secretRefsOf } from "../../resources/marked-secrets.ts";
import { unmanagedAttributes } from "../../resources/paths/part-attributes.ts";
import { asReportedFields } from "../../simulation/from-report.ts";

/** Each differing property with its value on the node. Content is given by its SHA-256. */
export type ManualChange = ReadonlyMap<KeptProperty, string>;

type Item = Pick<RecordedItem, "resource" | "declared" | "observed" | "action_to_apply">;

/** Returns how a node differs, or null if it differs in any way that `keep` cannot take over. */
export function manualChangeOf({ resource, observed, action_to_apply: { params } }: Item): ManualChange | null {
  const found = asReportedFields(observed);
  const reasons: readonly unknown[] = Array.isArray(params?.reasons) ? params.reasons : [];
  const values = (resourceType(resource.type).keep?.properties ?? []).flatMap((property) => {
    const value = found[property === "content" ? "sha256" : property];
    return reasons.includes(property) && typeof value === "string" && value !== "" ? [[property, value] as const] : [];
  });
  return values.length > 0 && values.length === reasons.length ? new Map(values) : null;
}

/** Describes a manual change exactly, so that a later check can tell whether the node still has it. */
export function describeManualChange(change: ManualChange): string {
  return [...change].map(([property, value]) => `${property === "content" ? "sha256" : property} ${value}`).join(", ");
}

/** Returns true if a resource, already rendered for its node, declares exactly what a drift item found there. */
export function adoptsManualChange(resource: DeclaredResource, item: Item): boolean {
  const change = manualChangeOf(item);
  if (change === null || secretRefsOf(resource).length > 0) return false;

  const declared = asReportedFields(resource.spec);
  const before = asReportedFields(item.declared);
  const found = asReportedFields(item.observed);
  if (declared.state !== "present" || declared.path !== before.path || declared.name !== before.name) return false;

  return (resourceType(resource.spec.type).keep?.properties ?? []).every((property) => {
    if (property === "content")
      return resource.content === null ? !change.has(property) : resource.content.sha256 === found.sha256;
    // The item has the node's value of an attribute that the role leaves as it is.
    if (!change.has(property) && unmanagedAttributes(resource.spec).some((key) => key === property)) return true;
    return declared[property] === (change.get(property) ?? before[property]);
  });
}

/** Renders a resource's template for a node, without any secret. */
export function renderedFor(node: Node, resource: DeclaredResource): DeclaredResource {
  return bindResource(resource, { secrets: { valueOf: () => null, hash: () => "" }, node });
}

/** Returns true for a restart or command that was due only because these resources were going to be repaired. */
export function isDueOnlyFor({ action_to_apply: { params } }: Item, ids: readonly string[]): boolean {
  const { because, reasons } = params ?? {};
  if (!Array.isArray(because) || !Array.isArray(reasons) || because.length === 0) return false;
  return because.every((id) => ids.includes(id)) && reasons.every((reason) => TRIGGERED_REASONS.has(reason));
}
