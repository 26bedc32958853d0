import * as z from "zod";
import { parseJson } from "../../kit/parse-json.ts";
import type { FileChange } from "../../ports/commit-log.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { FLEET_FILE, fileKind, roleOfFile } from "../layout.ts";
import { countingOf, readCounting, readWrittenNumber } from "./written-counters.ts";

/** The counters of a fleet while its commits are replayed. Deleted roles and parcels stay, in case they return. */
export interface Tally {
  generation: number;
  /** Whether a commit counts that only changes executable bits. */
  tracksBits: boolean;
  readonly versions: Map<string, number>;
  readonly arrivals: Map<string, number>;
}

/** Starts from the numbers written in the commit before counting begins. `files` is undefined if there is none. */
export function startTally(files: DesiredFiles | undefined): Tally {
  const generation = readWrittenNumber(files?.read(FLEET_FILE), "generation");
  const { tracksBits } = countingOf(files);
  const tally: Tally = { generation, tracksBits, versions: new Map(), arrivals: new Map() };
  for (const path of files?.paths ?? []) {
    const file = fileKind(path);
    const parcel = registeredParcelOf(path);
    if (file.kind === "role") tally.versions.set(file.name, readWrittenNumber(files?.read(path), "version"));
    if (parcel !== undefined) tally.arrivals.set(parcel, 0);
  }
  return tally;
}

/** Returns true for the files in which a lower bound can be written. */
export function statesCounter(path: string): boolean {
  return path === FLEET_FILE || fileKind(path).kind === "role";
}

/** Adds one commit to the tally. It updates the tally in place, because a history can have many thousands of commits. */
export function countChanges(tally: Tally, all: readonly FileChange[], converter: DesiredFiles["converter"]): void {
  const fleetFile = all.find(({ path }) => path === FLEET_FILE)?.content;
  if (fleetFile !== undefined) tally.tracksBits = readCounting(fleetFile, converter).tracksBits;
  const changes = all.filter(({ hasSameContent }) => tally.tracksBits || !hasSameContent);
  if (changes.length === 0) return;

  tally.generation = Math.max(tally.generation + 1, readWrittenNumber(fleetFile, "generation"));
  const lowerBounds = new Map<string, number>();
  for (const { path, exists, content } of changes) {
    const role = roleOfFile(path);
    const parcel = registeredParcelOf(path);
    if (role !== null) lowerBounds.set(role, lowerBounds.get(role) || readWrittenNumber(content, "version"));
    if (exists && parcel !== undefined && !tally.arrivals.has(parcel)) tally.arrivals.set(parcel, tally.generation);
  }

  for (const [role, written] of lowerBounds)
    tally.versions.set(role, Math.max((tally.versions.get(role) ?? 0) + 1, written));
}

export function copyTally(tally: Tally): Tally {
  return { ...tally, versions: new Map(tally.versions), arrivals: new Map(tally.arrivals) };
}

const pairs = z.array(z.tuple([z.string(), z.int()]));
const storedTally = z.strictObject({ generation: z.int(), tracksBits: z.boolean(), versions: pairs, arrivals: pairs });

export function serializeTally(tally: Tally): string {
  return JSON.stringify({ ...tally, versions: [...tally.versions], arrivals: [...tally.arrivals] });
}

export function parseTally(text: string | undefined): Tally | undefined {
  const { data } = storedTally.safeParse(parseJson(text));
  return data && { ...data, versions: new Map(data.versions), arrivals: new Map(data.arrivals) };
}

function registeredParcelOf(path: string): string | undefined {
  return /^parcels\/([^/]+)\/registration\.yaml$/.exec(path)?.[1];
}
