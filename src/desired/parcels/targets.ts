import { formatCommand } from "../../model/next-step.ts";
import type { SelectorFacts, TargetFacts } from "../../registration/contract.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import { findClosestName } from "../schema/nearest.ts";
import type { NodeFile } from "../schema/node.ts";
import { selectorMatchesNode } from "../selectors.ts";
import { groupProfiles } from "./group-fit.ts";
import type { Parcel } from "./parcel.ts";

/** Resolves a parcel's `targets` to the current nodes, in roster order, and reports invalid selectors. */
export function resolveParcelTargets(
  { selectors, canary, change }: Pick<Parcel, "selectors" | "canary" | "change">,
  roster: Pick<FleetDraft, "nodes" | "names" | "parcels">,
): TargetFacts {
  const profiles = change.kind === "group" ? groupProfiles(change, roster.parcels) : [];
  const found = [...selectors, ...profiles.map((name) => `profile:${name}`)].map((written) => ({
    written,
    ...resolveNodeSelector(written, roster),
  }));
  const chosen = new Set(
    found.flatMap(({ fits }) => fits).filter(({ value }) => change.kind !== "patch" || value.os === "linux"),
  );

  return {
    selectors: found.map(({ written, problem }) => ({ written, problem })),
    targets: roster.nodes.filter((node) => chosen.has(node)).map(({ stem, value }) => ({ name: stem, os: value.os })),
    canary,
  };
}

type Roster = Pick<FleetDraft, "nodes" | "names">;

interface Resolved {
  readonly fits: readonly DraftEntry<NodeFile>[];
  readonly problem: SelectorFacts["problem"];
}

/** Returns the nodes that match a selector, and a problem if the selector names something unknown. */
export function resolveNodeSelector(written: string, { nodes, names }: Roster): Resolved {
  const fits = nodes.filter(({ stem, value }) => selectorMatchesNode(written, { ...value, name: stem }, names.roles));
  if (written === "all") return { fits, problem: null };

  const [, kind, value = ""] = /^([a-z]+):(.*)$/.exec(written) ?? [];
  const isKnown = fits.length > 0;
  if (kind === undefined) {
    const all = [...names.nodes, ...nodes.flatMap(({ value: node }) => node.aliases)];
    const hint = suggestName(written, all, null, "Correct the name, or add it to the `aliases` of the intended node.");
    // A node with an invalid file still exists, and its errors are reported separately.
    return answer(fits, isKnown || names.nodes.has(written), `there is no node ${written}`, hint);
  }

  if (kind === "class") {
    const classes = nodes.map(({ value: node }) => node.class);
    const hint = suggestName(value, classes, "class", "Classes are declared in roster/nodes/.");
    return answer(fits, isKnown, `no node has the class ${value}`, hint);
  }

  if (kind === "group") {
    const hint = suggestName(value, [...names.groups], "group", "Groups are the files of roster/groups/.");
    return answer(fits, names.groups.has(value), `there is no group ${value}`, hint);
  }
  if (kind === "role") {
    const hint = suggestName(value, [...names.roles], "role", "Roles are the files of host-roles/.");
    return answer(fits, names.roles.has(value), `there is no role ${value}`, hint);
  }

  if (kind === "profile" && names.profiles.has(value)) {
    const hint = `Add the profile to a node: \`${formatCommand("node set", "NODE", `profiles+=${value}`)}\`. Install the service itself with a role, using \`create_only: true\`.`;
    return answer(fits, isKnown, `no node runs the profile ${value}`, hint);
  }
  if (kind === "profile") {
    const hint = suggestName(value, [...names.profiles], null, "Profiles are the files of roster/profiles/.");
    return answer([], false, `there is no profile ${value}`, hint);
  }

  if (kind === "label") {
    const labels = nodes.flatMap(({ value: node }) => Object.entries(node.labels).map((entry) => entry.join("=")));
    const hint = suggestName(
      value,
      labels,
      "label",
      "Use `label:KEY=VALUE` with a label that is declared in roster/nodes/.",
    );
    return answer(fits, isKnown, `no node has the label ${value}`, hint);
  }

  const hint =
    "Specify a node's name, `all`, `class:NAME`, `role:NAME`, `group:NAME`, `profile:NAME` or `label:KEY=VALUE`.";
  return { fits: [], problem: { message: `there is no selector ${kind}:`, hint } };
}

function answer(fits: Resolved["fits"], known: boolean, message: string, hint: string): Resolved {
  return { fits, problem: known ? null : { message, hint } };
}

function suggestName(written: string, known: readonly string[], kind: string | null, otherwise: string): string {
  const near = findClosestName(written, [...new Set(known)]);
  if (near === undefined) return otherwise;
  return `Did you mean ${kind === null ? near : `${kind}:${near}`}?`;
}
