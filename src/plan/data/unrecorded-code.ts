import { abbreviateList } from "../../kit/text.ts";
import type { ReleaseRecord } from "../../model/node/release-record.ts";
import type { CompareContext, DeclaredResource, ResourceFinding } from "../../resources/contract.ts";
import { withDataWarnings } from "../../resources/data/data-warnings.ts";
import { resourceType } from "../../resources/index.ts";
import type { Assignment } from "../../units/contract.ts";
import { dataOf } from "../../units/node-data.ts";
import { pairResources } from "../rollback/changed-resources.ts";

/** Names the data that a rollback leaves to older code without asking, because no record lists that code. */
export function describeUnrecordedCode(earlier: Assignment, later: Assignment): readonly string[] {
  if (dataOf([later]).length === 0) return [];

  const changed = pairResources(earlier, later).flatMap((pair) => (pair.isChanged && pair.later ? [pair.later] : []));
  return dataOf([later]).flatMap(({ resource, set }) => {
    const before = dataOf([earlier]).find((data) => data.set.name === set.name)?.resource;
    const { data } = resourceType(resource.spec.type);
    const names = (before && data?.listUnrecordedCode?.(resource, changed, later.resources)) ?? [];
    return names.length === 0
      ? []
      : [`the data of ${set.name}, which the later ${abbreviateList(names)} may have converted`];
  });
}

/** Warns that the automatic rollback of these changed resources would return a writer of data to its earlier program. */
export function describeProgramDowngrades(role: Assignment, changedIds: readonly string[]): readonly string[] {
  const changed = role.resources.filter(({ spec }) => changedIds.includes(spec.id));

  return dataOf([role]).flatMap(({ resource, set }) => {
    const names = resourceType(resource.spec.type).data?.listUnrecordedCode?.(resource, changed, role.resources) ?? [];
    if (names.length === 0) return [];
    return `a rollback would downgrade ${abbreviateList(names)}, which may have migrated the data of ${set.name} by then; to prevent that, give the role rollout: { on_failure: print }`;
  });
}

/** The reasons with which a file, download, checkout, link or package has another version. */
const OTHER_VERSION = ["content", "modified", "commit", "target", "version"];

/** Marks the repair of a program that someone has replaced, and whose service may have converted its data since. */
export function withReplacedProgram(
  finding: ResourceFinding,
  program: DeclaredResource,
  { isApplied, siblings }: CompareContext,
): ResourceFinding {
  const hasOtherVersion = finding.verb !== "noop" && finding.reasons.some((reason) => OTHER_VERSION.includes(reason));
  if (isApplied !== true || !hasOtherVersion) return finding;

  const warnings = siblings.flatMap((resource) => {
    const { data } = resourceType(resource.spec.type);
    const names = data?.listUnrecordedCode?.(resource, [program], siblings) ?? [];
    if (data === undefined || names.length === 0) return [];
    return `${abbreviateList(names)} loses a program that was installed by hand, and that may have converted the data of ${data.nameOf(resource)}`;
  });
  if (warnings.length === 0) return finding;

  const params = withDataWarnings(finding.params, [`${warnings.join("; ")}; to keep it, declare it`], {
    isRepeated: true,
  });
  return { ...finding, params: { ...params, replaces_program: true } };
}

/** Warns that a merged release replaces such code of an unmerged change, and so may be older than the data. */
export function describeUnmergedCode(
  role: Assignment,
  { present }: ReleaseRecord,
  changedIds: readonly string[],
): readonly string[] {
  if (present?.commit !== null || present.digest === role.digest) return [];

  const changed = role.resources.filter(({ spec }) => changedIds.includes(spec.id));
  return dataOf([role]).flatMap(({ resource, set }) => {
    const { data } = resourceType(resource.spec.type);
    const names = data?.listUnrecordedCode?.(resource, changed, role.resources) ?? [];
    if (names.length === 0) return [];
    return `this release may downgrade ${abbreviateList(names)}: it replaces an unmerged change, which may have converted the data of ${set.name}; to keep that change, merge it`;
  });
}
