import type { DesiredState } from "../../desired/desired-state.ts";
import { stageOf } from "../../desired/stage-of.ts";
import { addToGroup } from "../../kit/add-to-group.ts";
import { abbreviateList, plural } from "../../kit/text.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { PatchResult } from "../../model/observed/patch-result.ts";
import type { Unit } from "../../units/contract.ts";
import type { UnitStage } from "../fleet/fleet-plan.ts";
import type { PackageList } from "./package-list.ts";
import type { StageContext } from "./stage-gate.ts";

type MarkerLookup = (node: string, unit: string) => Marker | undefined;

/** Returns a node's result for this version of the unit. That of another version, such as the last round, is absent. */
function resultOn(unit: Unit, node: string, markerOn: MarkerLookup): PatchResult | undefined {
  const proved = markerOn(node, unit.id)?.proved;
  return proved?.unit_digest === unit.digest ? proved.patch : undefined;
}

/** What an `only_tested` patch did on the nodes of a stage that others follow. */
export interface StageResult {
  readonly stage: number;
  readonly result: PatchResult;
}

/** Returns the distinct results that later stages are held to. */
export function stageResults(
  unit: Unit,
  { fleet, nodes, roles }: DesiredState,
  markerOn: MarkerLookup,
): readonly StageResult[] {
  if (unit.kind !== "patch" || !unit.onlyTested) return [];
  const results = nodes.flatMap((node): StageResult[] => {
    const result = resultOn(unit, node.name, markerOn);
    return result?.packages === undefined ? [] : [{ stage: stageOf(node, fleet.stages, roles), result }];
  });
  return [...new Map(results.map((result) => [JSON.stringify(result), result])).values()];
}

/** Selects the results of the stages before a node's own. */
export function resultsBefore(
  name: string,
  results: readonly StageResult[],
  { fleet, nodes, roles }: DesiredState,
): readonly PatchResult[] {
  const node = results.length === 0 ? undefined : nodes.find((candidate) => candidate.name === name);
  const own = node === undefined ? 0 : stageOf(node, fleet.stages, roles);
  return results.flatMap(({ stage, result }) => (stage < own ? result : []));
}

const SHOWN_FOR_MS = 30 * 24 * 3_600_000;

/** Lists what earlier stages installed while an approval is awaited, and what later stages skipped or did not test. */
export function packageLists(unit: Unit, stages: readonly UnitStage[], context: StageContext): readonly PackageList[] {
  if (unit.kind !== "patch" || !unit.onlyTested) return [];

  const markerOn: MarkerLookup = (node, id) =>
    context.observedState.states.get(node)?.markers.find((marker) => marker.unit === id);
  const results = unit.targets.flatMap(({ node }) => {
    const result = resultOn(unit, node, markerOn);
    const ageMs = context.soakedBy.getTime() - Date.parse(markerOn(node, unit.id)?.at ?? "");
    return result === undefined ? [] : [{ node, result, isRecent: ageMs <= SHOWN_FOR_MS }];
  });

  const approving = stages.findIndex(({ awaitsApproval }) => awaitsApproval);
  const installed = context.stages.slice(0, Math.max(0, approving)).flatMap(({ name }, index): PackageList[] => {
    const own = results.filter(({ node }) => context.stageOf.get(node) === index);
    const entries = [...new Set(own.flatMap(({ result }) => result.installed ?? []))].sort();
    const title = `${name} installed ${entries.length === 0 ? "nothing" : plural(entries.length, "package")}`;
    return own.length === 0 ? [] : [{ title, entries: entries.map((word) => word.replace("=", " ")) }];
  });

  const exceptions = EXCEPTIONS.flatMap(([key, words]): PackageList[] => {
    const nodesByEntry = new Map<string, string[]>();
    for (const { node, result, isRecent } of results)
      for (const entry of (isRecent && result[key]) || []) addToGroup(nodesByEntry, entry, node);
    const entriesByNodes = new Map<string, string[]>();
    for (const [entry, nodes] of nodesByEntry) addToGroup(entriesByNodes, nodes.join(" "), entry);
    return [...entriesByNodes].map(([nodes, entries]) => ({
      title: `${words} on ${abbreviateList(nodes.split(" "))}`,
      entries,
    }));
  });
  return [...installed, ...exceptions];
}

const EXCEPTIONS = [
  ["skipped", "skipped"],
  ["untested", "installed untested"],
] as const;

/** Summarizes what a node skipped or installed untested, for the output of a run. */
export function describePatchExceptions(result: PatchResult | undefined): readonly string[] {
  return EXCEPTIONS.flatMap(([key, words]) => {
    const entries = result?.[key];
    return entries === undefined ? [] : `${words}: ${abbreviateList(entries, 10).slice(0, 1500)}`;
  });
}
