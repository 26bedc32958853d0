import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import { parcelManifestPath, profileFile } from "../layout.ts";
import { resolveNodeSelector } from "../parcels/targets.ts";
import { didYouMean } from "../schema/nearest.ts";
import type { NodeFile } from "../schema/node.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

/** Checks that every role, profile, node and parcel that a fleet file refers to exists. */
export const checkReferencedNames: ValidationRule = ({ fleet, nodes, groups, roles, names }) => {
  const role = (name: string) => unknown("role", name, names.roles, `host-roles/${name}.yaml`);
  const node = (name: string) => unknown("node", name, names.nodes, `roster/nodes/${name}.yaml`);
  const profile = (name: string) => unknown("profile", name, names.profiles, profileFile(name));
  return [
    ...ofNodes(nodes, "roles", role),
    ...ofNodes(nodes, "profiles", profile),
    ...groups.flatMap((entry) => [
      ...each(entry, "roles", entry.value.roles, role),
      ...each(entry, "nodes", entry.value.nodes, node),
    ]),
    ...roles.flatMap((entry) => each(entry, "requires", entry.value.requires, role)),
    ...roles.flatMap((entry) => each(entry, "mutually_exclusive", entry.value.mutually_exclusive, role)),
    ...(fleet?.value.drift.ignore ?? []).flatMap(({ host }, index) => {
      const problem = node(host);
      return fleet === null || problem === null
        ? []
        : diagnosticAtEntry(fleet, ["drift", "ignore", index, "host"], problem);
    }),
    ...(fleet?.value.withdrawn ?? []).flatMap(({ parcel }, index) => {
      const problem = unknown("parcel", parcel, names.parcels, parcelManifestPath(parcel));
      return fleet === null || problem === null
        ? []
        : diagnosticAtEntry(fleet, ["withdrawn", index, "parcel"], problem);
    }),
  ];
};

/**
 * Checks the selectors in each resource's `only`. An unknown class or label is just a warning, because its last node
 * may be removed before the resource is.
 */
export function unknownSelectors(
  role: DraftEntry<unknown>,
  index: number,
  only: readonly string[],
  draft: FleetDraft,
): readonly Diagnostic[] {
  return only.flatMap((selector, place) => {
    const { problem } = resolveNodeSelector(selector, draft);
    if (problem === null) return [];
    const severity = /^(class|label):/.test(selector) ? "warning" : "error";
    return diagnosticAtEntry(role, ["resources", index, "only", place], {
      code: "unknown-target",
      severity,
      ...problem,
    });
  });
}

type Problem = ReturnType<typeof unknown>;

/** Checks a list of names in every node file. Valid lists are cached, because many nodes share the same list. */
function ofNodes(nodes: readonly DraftEntry<NodeFile>[], key: "roles" | "profiles", check: (name: string) => Problem) {
  const good = new Set<readonly string[]>();
  return nodes.flatMap((entry) => {
    const list = entry.value[key];
    if (list.length === 0 || good.has(list)) return [];
    const problems = each(entry, key, list, check);
    if (problems.length === 0) good.add(list);
    return problems;
  });
}

function each(
  entry: DraftEntry<unknown>,
  key: string,
  list: readonly string[],
  check: (name: string) => Problem,
): Diagnostic[] {
  return list.flatMap((name, index) => {
    const problem = check(name);
    return problem === null ? [] : diagnosticAtEntry(entry, [key, index], problem);
  });
}

function unknown(what: "node" | "profile" | "role" | "parcel", name: string, known: ReadonlySet<string>, file: string) {
  if (known.has(name)) return null;
  const hint = didYouMean(name, [...known], `Add ${file}, or remove the name.`);
  return { code: `unknown-${what}`, message: `there is no ${what} ${name}`, hint };
}
