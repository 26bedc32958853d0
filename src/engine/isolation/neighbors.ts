import { stableJson } from "../../kit/stable-json.ts";
import { mergeQueries, type NodeQueries } from "../../model/node/node-query.ts";
import type { Marker, Proof } from "../../model/observed/marker.ts";
import { ownerOf, parseUnit } from "../../model/unit.ts";
import { compareNode } from "../../plan/drift/drift.ts";
import type { Assignment } from "../../units/contract.ts";
import type { NodeWork } from "../node/node-work.ts";
import type { ObservedNode } from "../node/observe-node.ts";

/** What a run knows about the other units of a node. The jobs of a sharded wave know none of it. */
export interface Neighbors {
  /** Returns the node's markers as they are now. */
  markers(): readonly Marker[];
  /** Returns whether the node is known to have another release of a unit than the one with this digest. */
  hasOtherRelease(unit: string, digest: string): boolean;
  /** Reads the deployed versions of the units whose change waits, or returns null if the run cannot read commits. */
  loadDeployed(node: NodeWork["node"]): Promise<NodeWork | null>;
  /** Returns whether this run is still going to apply the unit to the node, or to release it there. */
  isDue(unit: string): boolean;
}

export interface DeployedRoles {
  readonly roles: readonly Assignment[];
  /** What has to be read to compare them, if that is more than the visit reads anyway. */
  readonly queries: NodeQueries | null;
}

/**
 * Returns the enforced roles of a node, except those named in `own`, each in the version that was verified there. If that
 * cannot be read, the resources that the node has as main declares them stand for it.
 * `whole` has all roles of main.
 */
export async function findDeployedRoles(
  before: ObservedNode,
  whole: NodeWork,
  own: ReadonlySet<string>,
  neighbors: Neighbors | undefined,
): Promise<DeployedRoles> {
  const { work, facts } = before;
  const verified = (neighbors?.markers() ?? whole.markers ?? []).flatMap(({ unit, result, proved, machine_id }) => {
    const isPresent = result !== "released" && machine_id === facts.identity.machineId;
    if (!isPresent || proved === null || parseUnit(unit)?.kind !== "role" || own.has(ownerOf(unit))) return [];
    const main = whole.roles.find((role) => role.unit === unit);
    return whole.manifests.get(ownerOf(unit))?.mode === "observe" ? [] : { unit, proved, main };
  });

  const waits = verified.some(({ proved, main }) => main?.digest !== proved.digest);
  const deployed = waits ? await neighbors?.loadDeployed(work.node) : null;
  const roles = verified.flatMap(({ unit, proved, main }) => {
    // Restoring a side effect must not bring back a part of the verified release.
    if (neighbors?.hasOtherRelease(unit, proved.digest))
      return main === undefined ? [] : standInFor(proved, main, before);
    if (main?.digest === proved.digest) return main;
    const earlier = deployed?.roles.find((role) => role.unit === unit && role.digest === proved.digest);
    if (earlier !== undefined || main === undefined) return earlier ?? [];
    return standInFor(proved, main, before);
  });

  const placeOf = ({ unit }: Assignment): number => whole.roles.findIndex((role) => role.unit === unit);
  roles.sort((a, b) => placeOf(a) - placeOf(b));
  return { roles, queries: deployed ? widenQueries(work.queries, deployed.queries) : null };
}

/** A resource that differs may be the waiting change, which no repair of a side effect may bring to the node. */
function standInFor(proof: Proof, main: Assignment, { work, facts, finishedAt }: ObservedNode): Assignment {
  const context = { host: work.node.name, facts, at: finishedAt, everyRole: work.everyRole };
  const { entries } = compareNode([{ ...main, mode: "observe" }], context);
  const ids = new Set(proof.resources.map(({ id }) => id));
  for (const { resource } of entries) ids.delete(resource.spec.id);
  return { ...main, digest: proof.digest, resources: main.resources.filter(({ spec }) => ids.has(spec.id)) };
}

/** Adds queries without changing the answer to any of `own`. Returns null if there is nothing to add. */
function widenQueries(own: NodeQueries, more: NodeQueries): NodeQueries | null {
  const texts = new Set([...own.texts, ...(own.secretTexts ?? []).map(({ path }) => path)]);
  const checks = new Set(own.checks.map(({ key }) => key));
  const widened = mergeQueries([
    own,
    {
      ...more,
      checks: more.checks.filter(({ key, isSlow }) => !isSlow && !checks.has(key)),
      secretTexts: more.secretTexts?.filter(({ path }) => !texts.has(path)) ?? [],
      stackFiles: {},
      stackLists: {},
      payloads: [],
    },
  ]);
  return extentOf(widened) === extentOf(own) ? null : widened;
}

function extentOf({ paths, packages, units, texts, checks, secretTexts, probes, stacks }: NodeQueries): string {
  const lists = [packages, units, texts, checks, secretTexts, probes, stacks];
  return stableJson([paths, lists.map((list) => list?.length ?? 0)]);
}
