import { markerId } from "../../../src/model/observed/marker.ts";
import type { FleetDesk } from "./fleet-desk.ts";

type Files = ReadonlyMap<string, string>;

interface EarlierRelease {
  /** The files that it kept beside the others. By default, they are those of 0.7.0. */
  readonly sideFiles?: Readonly<Record<string, string>>;
  /** The observed branch before it ran. Its records and causes stay, as if a later release had written them. */
  readonly before?: Files;
}

/** Rewrites observed state as a release before 0.8.0 would have stored it, without records and causes, and converts that. */
export async function upgradeFromEarlierRelease(desk: FleetDesk, release: EarlierRelease = {}): Promise<void> {
  const { sideFiles = { "repairs-allowed": "level 2\n" }, before = new Map() } = release;
  const older = [...desk.refs.observed.files].flatMap(([path, text]) => olderFiles(path, text, before.get(path)));
  for (const [path, text] of [...older, ...Object.entries(sideFiles)]) await desk.editObserved(path, text);
  await desk.convertObserved();
}

function olderFiles(path: string, text: string, before: string | undefined): (readonly [string, string])[] {
  if (path === "fleet.json") {
    const { has_had_rules: _, ...fleet } = JSON.parse(text);
    return [[path, JSON.stringify({ ...fleet, v: 7 })]];
  }

  if (path.endsWith("/state.json")) {
    const state = JSON.parse(text);
    const known = before === undefined ? [] : JSON.parse(before).markers;
    const records = Object.fromEntries(known.map((marker) => [`${marker.unit} ${markerId(marker)}`, marker.record]));
    return [
      [path, JSON.stringify({ ...state, markers: state.markers.map(olderMarker), v: 7 })],
      [path.replace("state.json", "releases.json"), JSON.stringify(records)],
    ];
  }

  if (!path.startsWith("rollouts/")) return [];
  const causes = Object.fromEntries(eventsIn(before ?? "").map(({ seq, cause }) => [seq, cause]));
  const lines = eventsIn(text).map(({ cause: _, ...event }) => `${JSON.stringify({ ...event, v: 7 })}\n`);
  return [
    [path, lines.join("")],
    [path.replace(/jsonl$/, "causes.json"), JSON.stringify(causes)],
  ];
}

function eventsIn(text: string) {
  return text
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line));
}

function olderMarker({ record: _record, run_commit: _commit, drained, lost, ...marker }) {
  const entries = drained?.flatMap(({ role, is_out, hosts, has_failed, former_names }) => {
    const places = [...hosts, ...(has_failed ? ["(failed)"] : []), ...former_names.map((name) => `(as ${name})`)];
    return [...(is_out ? [role] : []), ...places.map((place) => `${role}@${place}`)];
  });
  const notes = lost && Object.fromEntries(lost.map((key) => [`differs ${key}`, "lost"]));
  return { ...marker, drained: entries, ...(notes && { instances: { ...marker.instances, ...notes } }) };
}
