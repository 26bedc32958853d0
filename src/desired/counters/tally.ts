import * as z from "zod";
import { parseJson } from "../../kit/parse-json.ts";
import type { FileChange } from "../../ports/commit-log.ts";
import type { DerivedCounters, DesiredFiles } from "../../ports/desired-files.ts";
import { FLEET_FILE, fileKind, roleOfFile } from "../layout.ts";
import { readWrittenNumber } from "./written-counters.ts";

/** The counters of a fleet while its commits are replayed. Deleted roles and parcels stay, in case they return. */
export interface Tally {
  generation: number;
  readonly versions: Map<string, number>;
  readonly arrivals: Map<string, number>;
}

/** Starts from the numbers written in the commit before counting begins. `files` is undefined if there is none. */
export function startTally(files: DesiredFiles | undefined): Tally {
  const generation = readWrittenNumber(files?.read(FLEET_FILE), "generation");
  const tally: Tally = { generation, versions: new Map(), arrivals: new Map() };
  for (const path of files?.paths ?? []) {
    const [file, parcel] = [fileKind(path), registeredParcelOf(path)];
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
export function countChanges(tally: Tally, changes: readonly FileChange[]): void {
  if (changes.length === 0) return;
  const fleetFile = changes.find(({ path }) => path === FLEET_FILE)?.content;
  tally.generation = Math.max(tally.generation + 1, readWrittenNumber(fleetFile, "generation"));
  const lowerBounds = new Map<string, number>();
  for (const { path, exists, content } of changes) {
    const [role, parcel] = [roleOfFile(path), registeredParcelOf(path)];
    if (role !== null) lowerBounds.set(role, lowerBounds.get(role) || readWrittenNumber(content, "version"));
    if (exists && parcel !== undefined && !tally.arrivals.has(parcel)) tally.arrivals.set(parcel, tally.generation);
  }
  for (const [role, written] of lowerBounds)
    tally.versions.set(role, Math.max((tally.versions.get(role) ?? 0) + 1, written));
}

export function copyTally({ generation, versions, arrivals }: Omit<DerivedCounters, "provisional">): Tally {
  return { generation, versions: new Map(versions), arrivals: new Map(arrivals) };
}

const pairs = z.array(z.tuple([z.string(), z.int()]));
const storedTally = z.strictObject({ generation: z.int(), versions: pairs, arrivals: pairs });

export function serializeTally({ generation, versions, arrivals }: Tally): string {
  return JSON.stringify({ generation, versions: [...versions], arrivals: [...arrivals] });
}

export function parseTally(text: string | undefined): Tally | undefined {
  const { data } = storedTally.safeParse(parseJson(text));
  return data && { generation: data.generation, versions: new Map(data.versions), arrivals: new Map(data.arrivals) };
}

function registeredParcelOf(path: string): string | undefined {
  return /^parcels\/([^/]+)\/registration\.yaml$/.exec(path)?.[1];
}
