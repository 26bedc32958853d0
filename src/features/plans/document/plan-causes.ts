import type { DesiredState, Role } from "../../../desired/desired-state.ts";
import { type FleetDraft, readDraft } from "../../../desired/draft.ts";
import { findPlaintextSecrets } from "../../../desired/exposed-secrets.ts";
import { formerNames } from "../../../desired/former-names.ts";
import type { PlanCause } from "../../../model/document/plan-document.ts";
import { resourceName } from "../../../model/node/resource-name.ts";
import { managedSecret, withoutRevision } from "../../../model/secret/managed-secret.ts";
import { readRekeyedSecrets } from "../../../model/secret/rekeyed-secrets.ts";
import { unitId } from "../../../model/unit.ts";
import type { TrustSource } from "../../../plan/trust/trust-changes.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { resourceType } from "../../../resources/index.ts";
import { secretRefsOf } from "../../../resources/marked-secrets.ts";
import { isList, isMap, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import { comparedDeclarationsOf, declarationOf } from "../../../units/index.ts";

/** The name of the setting that stands for the rename of a node. */
export const NODE_NAME = "node";

/** Lists the settings, variables, secrets and versions that differ between two revisions. Each is named once. */
export function planCauses(base: TrustSource | null, head: TrustSource): readonly PlanCause[] {
  if (base === null) return [];

  const drafts = [readDraft(base.files), readDraft(head.files)] as const;
  const mask = createValueMask(drafts);

  const found = [
    ...changedSettings(base.state, head.state),
    ...renamedNodes(base.state, head.state),
    ...changedVariables(...drafts),
    ...rotatedSecrets(base.state, head.state),
    ...changedFields(base.state, head.state),
    ...newUpgrades(base.state, head.state),
  ];
  const alike = Map.groupBy(found, ({ kind, name, from, to }) => JSON.stringify([kind, name, from, to]));

  return [...alike.values()].flatMap((those) =>
    those.slice(0, 1).map(({ kind, name, from, to }) => ({
      kind,
      name,
      places: [...new Set(those.flatMap(({ places }) => places))],
      from: mask(from),
      to: mask(to),
    })),
  );
}

/** Returns a function that hides the passwords which these fleets have in plain variables. */
export function createValueMask(drafts: readonly FleetDraft[]): (text: string | null) => string | null {
  const exposed = drafts.flatMap(findPlaintextSecrets).flatMap(({ value }) => (value === "" ? [] : value));
  return (text) =>
    text === null ? null : exposed.reduce((masked, value) => masked.replaceAll(value, "<hidden>"), text);
}

/** The keys of a role that decide what later runs do, and that no item shows. */
const ROLE_SETTINGS: Readonly<Record<string, (role: Role) => string | undefined>> = {
  mode: ({ mode }) => mode,
  on_release: ({ onRelease }) => onRelease,
  "rollout.max_unavailable": ({ rollout }) => rollout.maxUnavailable?.toString(),
  "drain.on": ({ drain }) => drain?.on.join(" ") || undefined,
  "drain.only": ({ drain }) => drain?.only?.join(" "),
  "drain.out": ({ drain }) => drain?.out,
  "drain.in": ({ drain }) => drain?.in,
};

function changedSettings(base: DesiredState, head: DesiredState): readonly PlanCause[] {
  return [...head.roles].flatMap(([role, after]) => {
    const before = base.roles.get(role);
    if (before === undefined) return [];

    return Object.entries(ROLE_SETTINGS).flatMap(([name, read]): readonly PlanCause[] => {
      const from = read(before) ?? null;
      const to = read(after) ?? null;
      return from === to ? [] : [{ kind: "setting", name, places: [unitId("role", role)], from, to }];
    });
  });
}

function renamedNodes(base: DesiredState, head: DesiredState): readonly PlanCause[] {
  const known = new Set(base.nodes.map(({ name }) => name));
  return [...formerNames(head.nodes, (name) => known.has(name))].map(([to, from]) => ({
    kind: "setting",
    name: NODE_NAME,
    places: [to],
    from,
    to,
  }));
}

/** A file that is new as a whole is left out, because the plan shows its node or role as new. */
function changedVariables(base: FleetDraft, head: FleetDraft): readonly PlanCause[] {
  const before = variablesByFile(base);
  return [...variablesByFile(head)].flatMap(([file, variables]) => {
    const old = before.get(file);
    return old === undefined ? [] : changedMembers(old, variables, "").map((member) => ({ ...member, places: [file] }));
  });
}

export function variablesByFile({ fleet, groups, roles, nodes }: FleetDraft): ReadonlyMap<string, TemplateValueMap> {
  const layers = [...(fleet === null ? [] : [fleet]), ...groups, ...roles, ...nodes];
  return new Map(layers.map(({ source, value }) => [source.file, value.vars]));
}

function changedMembers(
  before: TemplateValueMap,
  after: TemplateValueMap,
  prefix: string,
): Omit<PlanCause, "places">[] {
  if (before === after) return [];
  return [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap((key) => {
    const [old, now] = [before, after].map((map) => (Object.hasOwn(map, key) ? map[key] : undefined));
    const name = `${prefix}${key}`;
    if (isMap(old) && isMap(now)) return changedMembers(old, now, `${name}.`);
    if (JSON.stringify(old) === JSON.stringify(now)) return [];
    const [from, to] = isList(old) && isList(now) ? differingParts(old, now) : [textOf(old), textOf(now)];
    return [{ kind: "variable" as const, name, from, to }];
  });
}

/** Replaces the members with which both lists begin and end by an ellipsis. */
function differingParts(old: readonly TemplateValue[], now: readonly TemplateValue[]): readonly [string, string] {
  const before = old.map(textOf);
  const after = now.map(textOf);
  const shared = Math.min(before.length, after.length);
  let start = 0;
  let end = 0;
  while (start < shared && before[start] === after[start]) start++;
  while (start + end < shared && before.at(-1 - end) === after.at(-1 - end)) end++;

  const format = (members: readonly (string | null)[]): string =>
    `[${[...(start > 0 ? ["…"] : []), ...members.slice(start, members.length - end), ...(end > 0 ? ["…"] : [])].join(", ")}]`;
  return [format(before), format(after)];
}

export function textOf(value: TemplateValue | undefined): string | null {
  if (value === undefined) return null;
  return typeof value === "string" && value !== "" ? value : JSON.stringify(value);
}

function rotatedSecrets(base: DesiredState, head: DesiredState): readonly PlanCause[] {
  const before = new Map(secretUses(base).map(({ name, place, revision }) => [`${name} ${place}`, revision]));
  const rekeyed = readRekeyedSecrets(head.secretFiles);
  return secretUses(head).flatMap(({ name, revision, place }) => {
    const from = before.get(`${name} ${place}`) ?? revision;
    const isSame = from === revision || rekeyed.get(managedSecret(name)?.name ?? "")?.earlier.includes(from);
    return isSame ? [] : [{ kind: "secret" as const, name, places: [place], from, to: revision }];
  });
}

function secretUses(state: DesiredState): readonly { name: string; revision: string; place: string }[] {
  return resourcesOf(state).flatMap((resource) =>
    secretRefsOf(resource).flatMap((reference) => {
      const revision = managedSecret(reference)?.revision;
      if (revision === undefined) return [];
      return { name: withoutRevision(reference), revision, place: resourceName(resource.spec, resource.spec) };
    }),
  );
}

function changedFields(base: DesiredState, head: DesiredState): readonly PlanCause[] {
  const before = resourcesByName(base);
  return [...resourcesByName(head)].flatMap(([key, resources]) => {
    const old = before.get(key) ?? [];
    const places = resources.slice(0, 1).map(({ spec }) => resourceName(spec, spec));
    const shownKeys = resources.slice(0, 1).flatMap(({ spec }) => resourceType(spec.type).shownKeys ?? []);
    return shownKeys.flatMap((name) => {
      const was = valuesOf(old, name);
      const is = valuesOf(resources, name);
      const from = was.filter((value) => !is.includes(value));
      const to = is.filter((value) => !was.includes(value));
      // Nodes can have different values, and then it is not known which new value replaces which old one.
      if (from.length !== 1 || to.length !== 1) return [];
      return { kind: "field" as const, name, places, from: from[0] ?? null, to: to[0] ?? null };
    });
  });
}

/** An upgrade states the versions that it starts from, or accepts any. */
function newUpgrades(base: DesiredState, head: DesiredState): readonly PlanCause[] {
  return [...head.parcels.values()].flatMap(({ id, change }) => {
    if (change.kind !== "upgrade" || base.parcels.get(id)?.digest === head.parcels.get(id)?.digest) return [];
    if (change.artifacts.length === 0) return [];
    const resources = declarationOf(unitId("parcel", id), head)?.resources ?? [];
    const places = resources.flatMap(({ spec }) => (spec.type === change.kind ? resourceName(spec, spec) : []));
    const from = change.sources?.join(" or ") ?? "any";
    return { kind: "field" as const, name: "version", places, from, to: change.version };
  });
}

function resourcesOf(state: DesiredState): readonly DeclaredResource[] {
  return [...comparedDeclarationsOf(state).values()].flatMap(({ resources }) => resources);
}

function resourcesByName(state: DesiredState): ReadonlyMap<string, readonly DeclaredResource[]> {
  // An order repeats the keys of the resource that generates it.
  const declared = resourcesOf(state).filter(({ spec }) => resourceType(spec.type).order === undefined);
  return Map.groupBy(declared, ({ role, spec }) => `${role} ${resourceName(spec, spec)}`);
}

function valuesOf(resources: readonly DeclaredResource[], key: string): readonly (string | null)[] {
  const values = resources.map(({ spec }) => Object.entries(spec).find(([name]) => name === key)?.[1]);
  const texts = values.map((value) => (Array.isArray(value) ? value.toSorted().join(" ") : value));
  return [...new Set(texts.map((value) => (typeof value === "string" ? value : null)))];
}
