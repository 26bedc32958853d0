import type { NodeOperation, PackageChange, Step } from "../../model/node/node-operation.ts";

/**
 * Joins the package changes of adjacent steps into one transaction, because packages with exact version dependencies
 * can only change together. The first step runs it, after the preparations of all the steps. Step indexes do not
 * change.
 */
export function withPackageTransactions(steps: readonly Step[]): readonly Step[] {
  const groups: Step[][] = [];
  for (const step of steps) {
    const group = groups.at(-1);
    if (group?.[0] !== undefined && canJoin(group[0], step)) group.push(step);
    else groups.push([step]);
  }
  return groups.flatMap(joined);
}

function isPackageChange(operation: NodeOperation): operation is PackageChange {
  return operation.do === "install-package" || operation.do === "remove-package";
}

/**
 * Returns whether two steps can share a transaction. They must agree on `recommends`, which applies to the whole
 * transaction.
 */
function canJoin(first: Step, next: Step): boolean {
  const [one, other] = [first, next].map(({ operations }) => operations.find(isPackageChange));
  const recommends = (change: PackageChange): unknown => ("recommends" in change ? change.recommends : undefined);
  return first.role === next.role && one !== undefined && other !== undefined && recommends(one) === recommends(other);
}

function joined(group: readonly Step[]): readonly Step[] {
  const changes = group.flatMap(({ operations }) => operations.filter(isPackageChange));
  if (changes.length < 2) return group;
  const before = group.flatMap(({ operations }) => operations.slice(0, operations.findIndex(isPackageChange)));
  return group.map((step, index): Step => {
    const after = step.operations.slice(step.operations.findLastIndex(isPackageChange) + 1);
    if (index > 0) return { ...step, operations: after };
    const operations: NodeOperation[] = [...before, { do: "change-packages", changes, reverts: false }, ...after];
    return { ...step, action: `and ${changes.length - 1} more`, operations };
  });
}
