import { roleManifestPath } from "../../desired/layout.ts";
import { isWithin } from "../../kit/paths.ts";
import type { SourceReference } from "../../model/desired-paths.ts";
import { presentStack } from "../../resources/compose/find-stack.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import type { LoadedDraft } from "./import-draft.ts";
import type { OmittedMachineItem, ProposedRole } from "./machine/proposed-role.ts";
import type { MachineSurveyResult } from "./machine/read-machine.ts";
import { findRebuildGaps, type RebuildGap } from "./machine/rebuild-gaps.ts";
import type { ReportedWorkload } from "./machine/reported-workloads.ts";
import { findMissingNetworks } from "./projects/stack-needs.ts";

export interface Leftovers {
  /** What the import found and no role of the node declares, apart from workloads. */
  readonly undeclared: readonly OmittedMachineItem[];
  readonly gaps: readonly RebuildGap[];
  /** The git checkouts in which referenced stacks run. A git resource would give their files a second writer. */
  readonly checkouts: readonly string[];
}

/** Compares a machine with the roles that its node has after the import. The result is the same for each import. */
export function findLeftovers(
  { work: { roles } }: LoadedDraft,
  references: readonly SourceReference[],
  { needs, workloads: { containers } }: MachineSurveyResult,
  proposal: ProposedRole,
  workloads: readonly ReportedWorkload[],
): Leftovers {
  const resources = roles.flatMap((role) => role.resources);
  const ids = new Set(resources.map(({ spec }) => spec.id));
  const declaredPaths = new Set(resources.flatMap((resource) => declaredPath(resource) ?? []));
  const unwritten = proposal.resources
    .filter(({ id }) => !ids.has(id) && !id.startsWith("directory:"))
    .map(({ id }): OmittedMachineItem => ({ what: id.replace(/^file:/, ""), reason: "local", detail: "" }));
  const undeclared = [...proposal.missed, ...unwritten].filter(({ what }) => !declaredPaths.has(what));
  const stacks = resources.flatMap((resource) => presentStack(resource) ?? []);
  const gaps = findRebuildGaps({
    needs,
    containers,
    workloads,
    leftOut: undeclared,
    declaredPaths,
    filledPaths: resources.flatMap((resource) =>
      resourceType(resource.spec.type).provides?.kind === "directory" ? [] : (declaredPath(resource) ?? []),
    ),
    observedRoles: roles.flatMap((role) => (role.mode === "observe" && role.resources.length > 0 ? role.name : [])),
    stacks,
    missingNetworks: findMissingNetworks(stacks),
  });

  const referenced = roles
    .filter(({ name }) => references.some(({ manifest }) => manifest === roleManifestPath(name)))
    .flatMap((role) => role.resources.map(presentStack))
    .filter((stack) => stack !== undefined);
  const checkouts = needs.checkouts.filter((checkout) =>
    referenced.some(({ directory }) => isWithin(directory, checkout)),
  );
  return {
    undeclared,
    checkouts,
    gaps: gaps.filter(({ kind, name }) => kind !== "checkout" || !checkouts.includes(name)),
  };
}
