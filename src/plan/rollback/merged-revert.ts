import { stableJson } from "../../kit/stable-json.ts";
import { assetsOf } from "../../resources/assets.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import type { Assignment } from "../../units/contract.ts";
import { pairResources } from "./changed-resources.ts";

interface Versions {
  readonly earlier: Assignment;
  readonly release: Assignment;
  readonly main: Assignment;
}

/** Returns whether main has undone all that a release changed in a node's resources, whatever else it has changed. */
export function revertsResources({ earlier, release, main }: Versions): boolean {
  const differences = pairResources(earlier, main).filter(({ isChanged }) => isChanged);
  const released = pairResources(earlier, release).filter(({ isChanged }) => isChanged);
  return released.every(({ id, earlier: before, later: added }) => {
    if (before !== undefined || added === undefined) return !differences.some((one) => one.id === id);
    const remains = differences.flatMap(({ later }) => (later && isSameResource(later, added) ? later : []));
    return remains.every((one) => isRemoval(one) && !isRemoval(added));
  });
}

/** An addition that has only got another id or path is still the release. */
function isSameResource(one: DeclaredResource, other: DeclaredResource): boolean {
  const substance = ({ spec, content }: DeclaredResource): string => content?.sha256 ?? stableJson({ ...spec, id: "" });
  return (
    one.spec.id === other.spec.id ||
    assetsOf(one).some((asset) => assetsOf(other).includes(asset)) ||
    substance(one) === substance(other)
  );
}

/** Returns whether a resource has a state with which `revert` undoes an addition. */
export function isRemoval({ spec }: DeclaredResource): boolean {
  return "state" in spec && (spec.state === "absent" || spec.state === "stopped");
}
