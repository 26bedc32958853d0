import type { DesiredState } from "../../../desired/desired-state.ts";
import type { FleetDraft, SkippedRoles } from "../../../desired/draft.ts";
import { roleInputDigests } from "../../../desired/expansion/input-digests.ts";
import { validateDraft } from "../../../desired/load-desired.ts";
import { nodesByRole } from "../../../desired/rules/rule.ts";
import type { Diagnostic } from "../../../kit/diagnostic.ts";
import { parseJson } from "../../../kit/parse-json.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { RENDERED_ROLES_FILE } from "../../../model/observed/observed-layout.ts";
import { type RenderedRoles, renderedRolesSchema } from "../../../model/observed/rendered-roles.ts";
import { unitId } from "../../../model/unit.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { planFleet } from "../../../plan/fleet/planner.ts";
import { resultsDigest, rosterWarningsDigest } from "../../../plan/fleet/rendered-roles.ts";
import { withDueRounds } from "../../../plan/rounds/due-rounds.ts";
import { secretFacts } from "../../../plan/trust/trust-facts.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { ObservedFiles } from "../../../ports/observed-store.ts";

interface SkipSource {
  readonly draft: FleetDraft;
  readonly base: DesiredFiles;
  readonly stored: RenderedRoles;
  readonly observedState: ObservedState;
  readonly now: Date;
}

/** Reads what the last run has recorded about the roles that it rendered. */
export function readRenderedRoles(observed: ObservedFiles): RenderedRoles | undefined {
  if (!observed.paths.includes(RENDERED_ROLES_FILE)) return undefined;
  return renderedRolesSchema.safeParse(parseJson(observed.read(RENDERED_ROLES_FILE))).data;
}

/**
 * Returns the roles that a plan need not render. Such a role has the inputs that the last run rendered, its nodes
 * have the results, and none of those nodes has a changed role or anything pending.
 */
export function findSkippedRoles({ draft, base, stored, observedState, now }: SkipSource): SkippedRoles {
  const inputs = roleInputDigests(draft.files);
  const baseInputs = roleInputDigests(base);
  const isUnchanged = (role: string): boolean =>
    stored.roles[role]?.inputs === inputs.get(role) && inputs.get(role) === baseInputs.get(role);
  const nodesOf = (role: string): readonly string[] => (nodesByRole(draft).get(role) ?? []).map(({ stem }) => stem);

  const applied = draft.roles.flatMap(({ stem }) => {
    if (!isUnchanged(stem)) return [];
    const digests = appliedDigests(stem, draft, observedState);
    return resultsDigest(digests) === stored.roles[stem]?.results ? [[stem, digests] as const] : [];
  });
  const awayFrom = (roles: SkippedRoles, nodes: ReadonlySet<string>): SkippedRoles =>
    new Map([...roles].filter(([role]) => !nodesOf(role).some((node) => nodes.has(node))));

  // Roles of one node are validated together, so a changed role needs the others.
  const changed = [...draft.names.roles].filter((role) => !isUnchanged(role));
  const skipped = awayFrom(new Map(applied), new Set(changed.flatMap(nodesOf)));
  const state = skipped.size === 0 ? null : validateDraft({ ...draft, skipped }).state;
  return state === null ? skipped : awayFrom(skipped, nodesWithWork(state, observedState, now));
}

/**
 * Returns whether the plan would be the same with every role rendered. Trust changes and warnings in the roster may
 * involve the roles of any node.
 */
export function isUnaffectedBySkipping(
  stored: RenderedRoles,
  found: Pick<PlanDocument, "trust"> & { readonly warnings: readonly Diagnostic[] },
  [base, head]: readonly [DesiredState, DesiredState],
): boolean {
  return (
    found.trust.length === 0 &&
    rosterWarningsDigest(found.warnings) === stored.warnings &&
    stableJson(secretFacts(base)) === stableJson(secretFacts(head))
  );
}

function appliedDigests(role: string, draft: FleetDraft, { states }: ObservedState): ReadonlyMap<string, string> {
  const unit = unitId("role", role);
  const nodes = (nodesByRole(draft).get(role) ?? []).filter(({ value }) => value.inactive !== "retired");
  return new Map(
    nodes.map(({ stem }) => [stem, states.get(stem)?.markers.find((marker) => marker.unit === unit)?.digest ?? ""]),
  );
}

function nodesWithWork(state: DesiredState, observedState: ObservedState, now: Date): ReadonlySet<string> {
  const { units } = planFleet(state, withDueRounds(state, observedState, now), now);
  return new Set(
    units.flatMap(({ cells, repairs }) =>
      [...cells.filter((cell) => cell.state === "pending"), ...repairs].map(({ node }) => node),
    ),
  );
}
