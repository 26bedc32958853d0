import * as z from "zod";
import { stableJson } from "../../../kit/stable-json.ts";
import { storedTypeName } from "../../../model/node/drift-item.ts";
import { ON_RELEASE, recordedResourceKeys } from "../../../model/node/owned-resource.ts";
import { recordCopySchema } from "../../../model/node/release-record.ts";
import { type Marker, markerId, markerSchema } from "../../../model/observed/marker.ts";
import { isActionUnit } from "../../../model/operator-action.ts";
import { commitId } from "../../../model/recorded-scalar.ts";
import { parseUnit } from "../../../model/unit.ts";
import type { Logs } from "../../../plan/record/logged-visits.ts";
import type { ObservedFiles } from "../../../ports/observed-store.ts";
import { originOfCreated } from "../earlier-origins.ts";
import { readDrainEntries } from "./drain-entries.ts";
import { isLoose, type Loose, parseLoose, raiseFormat } from "./older-document.ts";
import { RUN_COMMITS_FILE, releasesPath } from "./older-files.ts";
import { recordFromLogs } from "./record-from-logs.ts";

const drainEntriesSchema = z.array(z.string().min(1));
const olderMarkerSchema = markerSchema.extend({ drained: drainEntriesSchema.optional() });

const namesSchema = z.object({ node: z.string(), formerly: z.array(z.string()).default([]) });

interface MarkerContext {
  /** The names under which logs may have the node. */
  readonly names: readonly string[];
  /** The records of its roles, by marker. */
  readonly records: Loose;
  readonly runCommits: Loose;
  readonly logs: Logs;
}

/** `logs` must be converted already. */
export function convertNodeStates(
  files: ObservedFiles,
  paths: readonly string[],
  logs: Logs,
): ReadonlyMap<string, string> {
  const runCommits = parseLoose(files.read(RUN_COMMITS_FILE));
  const writes = new Map<string, string>();

  for (const path of paths) {
    const state = raiseFormat(parseLoose(files.read(path)));
    if (state === null) continue;

    const { node = "", formerly = [] } = namesSchema.safeParse(state).data ?? {};
    const context = {
      names: [node, ...formerly],
      records: parseLoose(files.read(releasesPath(path))),
      runCommits,
      logs,
    };
    const markers = Array.isArray(state.markers)
      ? state.markers.map((marker) => convertMarker(withOrigins(marker), context))
      : state.markers;
    writes.set(path, `${stableJson({ ...state, markers }, 1)}\n`);
  }
  return writes;
}

function convertMarker(stored: unknown, context: MarkerContext): unknown {
  const older = olderMarkerSchema.safeParse(stored).data;
  if (older === undefined) return withTypedDrains(stored);

  // `instances` was also the place for notes on a failed visit.
  const { drained = [], instances = {}, ...marker } = older;
  const lost = Object.keys(instances).filter((key) => instances[key] === "lost");
  const ids = Object.entries(instances).filter(([key]) => !lost.includes(key));
  const isBegunAction = isActionUnit(marker.unit) && marker.result === "begun" && older.instances !== undefined;
  const runCommit =
    marker.result === "converged" ? commitId.safeParse(context.runCommits[marker.run_id]).data : undefined;

  return {
    ...marker,
    ...(runCommit !== undefined && { run_commit: runCommit }),
    ...(drained.length > 0 && { drained: readDrainEntries(drained) }),
    ...(isBegunAction && { instances: Object.fromEntries(ids) }),
    ...(lost.length > 0 && { lost: lost.map((key) => key.replace(/^differs /, "")) }),
    ...(parseUnit(marker.unit)?.kind === "role" && { record: recordOf(marker, instances.stayed, context) }),
  } satisfies Marker;
}

const olderResourcesSchema = z.array(
  z.looseObject({
    type: z.string(),
    removal: recordedResourceKeys.removal,
    on_release: z.enum(ON_RELEASE).nullable(),
  }),
);

const createdSchema = z.object({ type: storedTypeName, removal: recordedResourceKeys.removal });

/** `on_release` was null for a resource that rollcall had found. */
function withOrigins(marker: unknown): unknown {
  if (!isLoose(marker) || !isLoose(marker.proved)) return marker;
  const older = olderResourcesSchema.safeParse(marker.proved.resources).data;
  if (older === undefined) return marker;

  const isRole = parseUnit(String(marker.unit))?.kind === "role";
  // An unknown type passes, so that the core can tell that a newer release has written it.
  const typed = (resource: unknown) => createdSchema.safeParse(resource).data;
  const created = older.filter(({ on_release }) => on_release !== null).flatMap((resource) => typed(resource) ?? []);
  const resources = older.map(({ on_release, ...resource }) => {
    const own = on_release === null ? undefined : typed(resource);
    if (own === undefined) return { ...resource, origin: "found", unlisted: true };
    return { ...resource, origin: isRole ? originOfCreated(own, created) : "added", unlisted: true };
  });
  return { ...marker, proved: { ...marker.proved, resources } };
}

/** The core tells a marker with a newer field from a corrupt one only if nothing else is wrong with it. */
function withTypedDrains(marker: unknown): unknown {
  if (!isLoose(marker)) return marker;

  const entries = drainEntriesSchema.safeParse(marker.drained).data;
  return entries === undefined ? marker : { ...marker, drained: readDrainEntries(entries) };
}

/** Releases before 0.8.0 stored no record, and left that of an earlier marker behind. */
function recordOf(
  marker: Marker,
  stayed: string | undefined,
  { names, records, logs }: MarkerContext,
): Marker["record"] {
  const stored = recordCopySchema.safeParse(records[`${marker.unit} ${markerId(marker)}`]).data;
  return stored ?? recordFromLogs(names, marker, logs, stayed);
}
