import type { DesiredState, Node } from "../desired/desired-state.ts";
import { isNamePattern, namePattern } from "../kit/name-pattern.ts";
import { abbreviateList } from "../kit/text.ts";
import { recommendCommand } from "../model/next-step.ts";
import { ownerOf, parseUnit, unitOfOwner } from "../model/unit.ts";
import { didYouMeanHint, type Refusal } from "../output/result.ts";
import { comparedAssignmentsOf, comparedDeclarationsOf } from "../units/index.ts";
import { PARCEL_KIND } from "../units/parcel.ts";
import { replacedParcelsOf } from "../units/unit-predicates.ts";

/** The nodes and roles selected on the command line. If all lists are empty, the whole fleet is selected. */
export interface Selection {
  /** Node names or aliases. */
  readonly nodes: readonly string[];
  /** Wildcard patterns such as `web-*`, matched against node names and aliases. */
  readonly patterns: readonly string[];
  readonly classes: readonly string[];
  /** Labels in the form `key=value`. */
  readonly labels: readonly string[];
  readonly groups?: readonly string[];
  /** Role names. Only these roles are processed, on the nodes that have them. */
  readonly roles: readonly string[];
  /** A unit such as `role:web`, or null for all units. */
  readonly unit: string | null;
}

export const WHOLE_FLEET: Selection = { nodes: [], patterns: [], classes: [], labels: [], roles: [], unit: null };

/** One selector and the nodes that it matches. */
export interface ResolvedSelector {
  /** The selector as typed, such as `--class db`. */
  readonly asked: string;
  /** The kind of selector. Selectors of the same kind are combined with OR. */
  readonly kind: string;
  /** The names of the matching nodes. The set is never empty. */
  readonly nodes: ReadonlySet<string>;
  readonly role?: string;
}

/** Resolves all selectors, or returns a refusal for the first one that matches no node. */
export function resolveSelectors(state: DesiredState, selection: Selection): readonly ResolvedSelector[] | Refusal {
  const found = [
    ...selection.nodes.map((name) => byName(state, name)),
    ...selection.patterns.map((pattern) => byPattern(state, pattern)),
    ...selection.classes.map((name) => byClass(state, name)),
    ...(selection.groups ?? []).map((name) => byGroup(state, name)),
    ...selection.labels.map((label) => byLabel(state, label)),
    ...(selection.unit === null ? [] : [byUnit(state, selection.unit)]),
    ...selection.roles.map((name) => byRole(state, name, `--role ${name}`)),
  ];
  return found.find(isRefusal) ?? found.filter(isCriterion);
}

function isRefusal(selector: ResolvedSelector | Refusal): selector is Refusal {
  return "code" in selector;
}

function isCriterion(selector: ResolvedSelector | Refusal): selector is ResolvedSelector {
  return !isRefusal(selector);
}

function byName(state: DesiredState, asked: string): ResolvedSelector | Refusal {
  const nodes = namesWhere(state, (node) => node.name === asked || node.aliases.includes(asked));
  if (nodes.size > 0) return { asked, kind: "name", nodes };
  const names = state.nodes.flatMap((node) => [node.name, ...node.aliases]);
  const hint = isNamePattern(asked)
    ? `for a pattern write --node '${asked}'`
    : nearOr(asked, names, "nodes here", "none yet");
  return { code: "unknown-node", message: `there is no node ${asked}`, hint };
}

function byPattern(state: DesiredState, pattern: string): ResolvedSelector | Refusal {
  const fits = namePattern(pattern);
  const nodes = namesWhere(state, (node) => [node.name, ...node.aliases].some(fits));
  if (nodes.size > 0) return { asked: `--node ${pattern}`, kind: "name", nodes };
  const names = state.nodes.map((node) => node.name);
  const message = `--node ${pattern} matches no node`;
  return { code: "unknown-node", message, hint: nearOr(pattern, names, "wildcards are * and ?; nodes here", "none") };
}

function byClass(state: DesiredState, name: string): ResolvedSelector | Refusal {
  const nodes = namesWhere(state, (node) => node.class === name);
  if (nodes.size > 0) return { asked: `--class ${name}`, kind: "class", nodes };
  const classes = [...new Set(state.nodes.map((node) => node.class))];
  const hint = nearOr(name, classes, "classes here", "none yet");
  return { code: "unknown-class", message: `no node has the class ${name}`, hint };
}

function byGroup(state: DesiredState, name: string): ResolvedSelector | Refusal {
  const nodes = namesWhere(state, (node) => node.groups.includes(name));
  if (nodes.size > 0) return { asked: `--group ${name}`, kind: "group", nodes };
  const hint = nearOr(name, [...new Set(state.nodes.flatMap((node) => node.groups))], "groups here", "none yet");
  return { code: "unknown-group", message: `no node is in the group ${name}`, hint };
}

function byLabel(state: DesiredState, label: string): ResolvedSelector | Refusal {
  const at = label.indexOf("=");
  if (at < 1) {
    const hint = "write --label key=value, such as --label region=eu";
    return { code: "unknown-label", message: `${label} is not a label`, hint };
  }

  const key = label.slice(0, at);
  const value = label.slice(at + 1);
  const nodes = namesWhere(state, (node) => Object.hasOwn(node.labels, key) && node.labels[key] === value);
  if (nodes.size > 0) return { asked: `--label ${label}`, kind: `label ${key}`, nodes };

  const labels = new Set(state.nodes.flatMap((node) => Object.entries(node.labels).map((pair) => pair.join("="))));
  const hint = nearOr(label, [...labels], "labels here", "none yet");
  return { code: "unknown-label", message: `no node has the label ${label}`, hint };
}

function byUnit(state: DesiredState, unit: string): ResolvedSelector | Refusal {
  const units = [...comparedDeclarationsOf(state).keys()].map(unitOfOwner);
  if (units.some((other) => other === unit)) return byRole(state, ownerOf(unit), `--unit ${unit}`);
  return {
    code: "unknown-unit",
    message: `there is no unit ${unit}`,
    hint: nearOr(unit, units, "units here", "none yet"),
  };
}

function byRole(state: DesiredState, name: string, asked: string): ResolvedSelector | Refusal {
  if (!comparedDeclarationsOf(state).has(name)) {
    const hint = nearOr(name, [...comparedDeclarationsOf(state).keys()], "roles here", "none yet");
    return { code: "unknown-role", message: `there is no role ${name}`, hint };
  }

  const nodes = namesWhere(state, (node) => comparedAssignmentsOf(node, state).some((role) => role.name === name));
  if (nodes.size > 0) return { asked, kind: "role", nodes, role: name };

  // Nodes still have an earlier upgrade or parcel while the one that replaces it waits.
  const successors = PARCEL_KIND.units(state).filter((parcel) => replacedParcelsOf(parcel).includes(name));
  const waiting = new Set(successors.flatMap(({ targets }) => targets.map(({ node }) => node)));
  if (waiting.size > 0) return { asked, kind: "role", nodes: waiting, role: name };

  if (parseUnit(name)?.kind === "parcel")
    return {
      code: "unused-role",
      message: `${name} has no targets`,
      hint: [{ do: "show-board", after: " lists the units that have some" }],
    };

  const hint = [
    {
      ...recommendCommand("node set", "NAME", `roles+=${name}`, "--generation", state.fleet.generation),
      before: "add it to a node: ",
    },
  ];
  return { code: "unused-role", message: `no node has the role ${name}`, hint };
}

function namesWhere(state: DesiredState, fits: (node: Node) => boolean): ReadonlySet<string> {
  return new Set(state.nodes.filter(fits).map((node) => node.name));
}

/** The maximum number of names to list in a hint, since a fleet may have thousands. */
const MAX_NAMES = 12;

function nearOr(written: string, known: readonly string[], here: string, none: string): string {
  return didYouMeanHint(written, known, `${here}: ${abbreviateList(known, MAX_NAMES) || none}`);
}
