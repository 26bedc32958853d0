import { nodeNamesInPaths, unitOfFile } from "../../../desired/layout.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { PlanDocument, PlannedUnit } from "../../../model/document/plan-document.ts";
import type { PullRequest } from "../../../model/github/forge.ts";

export interface OpenPullRequest extends Pick<PullRequest, "number" | "title"> {
  /** The paths that it changes in the fleet's directory. */
  readonly files: readonly string[];
}

/** Adds to the plan any conflicts with open pull requests that change the same units or nodes. */
export function withPullRequestConflicts(document: PlanDocument, others: readonly OpenPullRequest[]): PlanDocument {
  const touched = others.map((other) => ({ other, ...touchedBy(other) }));
  return {
    ...document,
    units: document.units.map((unit) => ({ ...unit, conflicts: touched.flatMap((each) => conflictOf(unit, each)) })),
  };
}

interface Touched {
  readonly other: OpenPullRequest;
  readonly units: ReadonlySet<string>;
  readonly nodes: ReadonlySet<string>;
}

function touchedBy({ files }: OpenPullRequest): Omit<Touched, "other"> {
  return { units: new Set(files.flatMap((file) => unitOfFile(file) ?? [])), nodes: new Set(nodeNamesInPaths(files)) };
}

function conflictOf(unit: PlannedUnit, { other, units, nodes }: Touched): PlannedUnit["conflicts"] {
  const shared = unit.targets.map(({ node }) => node).filter((node) => nodes.has(node));
  const whys = [
    ...(units.has(unit.unit) ? [`it changes ${unit.unit} too`] : []),
    ...(shared.length > 0 ? [`it changes ${abbreviateList(shared, 4)}, which this change targets`] : []),
  ];
  if (whys.length === 0) return [];
  const title = other.title.length > 200 ? `${other.title.slice(0, 200)}…` : other.title;
  return [{ with: `pull request ${other.number} (${title})`, why: whys.join("; ") }];
}
