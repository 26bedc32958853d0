import type { DesiredState } from "../../../desired/desired-state.ts";
import { readDraft } from "../../../desired/draft.ts";
import { assembleDesiredState } from "../../../desired/load-desired.ts";
import { addressesOf } from "../../../desired/node-address.ts";
import { parseJson } from "../../../kit/parse-json.ts";
import { directoryOf } from "../../../kit/paths.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { type Marker, markerId } from "../../../model/observed/marker.ts";
import { type Heartbeat, type NodeState, nodeStateSchema } from "../../../model/observed/node-record.ts";
import { HEARTBEATS_FILE, rolloutDirectory } from "../../../model/observed/observed-layout.ts";
import { STORED_FORMAT } from "../../../model/observed/stored-format.ts";
import { rolloutId, unitId } from "../../../model/unit.ts";
import { filesWithWrites } from "../../../observed/overlaid-files.ts";
import { readObservedState } from "../../../observed/read-observed-state.ts";
import { rolloutOfSegment } from "../../../observed/read-segments.ts";
import { heartbeatsText, nodeReportText } from "../../../observed/stored-files.ts";
import { planFleet } from "../../../plan/fleet/planner.ts";
import type { ObservedFiles, ObservedWrites } from "../../../ports/observed-store.ts";
import type { Repository } from "../../../ports/repository.ts";
import { declarationOf } from "../../../units/index.ts";
import { originOfCreated } from "../earlier-origins.ts";
import { convertBranch } from "../observed/convert-branch.ts";
import { convertFiles } from "./convert-files.ts";
import { ConvertedRolloutLog, type LogContext } from "./convert-log.ts";
import { DigestMap, type RecordedDigests } from "./digest-map.ts";
import { isReportPath, isStatePath } from "./legacy-format.ts";
import {
  type LegacyCreated,
  type LegacyMarker,
  type LooseEvent,
  legacyCreatedSchema,
  legacyReportSchema,
  legacyStateSchema,
  looseEventSchema,
} from "./legacy-schemas.ts";

export interface ObservedBranches<Value> {
  readonly observed: Value;
  readonly live: Value;
}

export interface ConvertedState extends ObservedBranches<ObservedWrites> {
  readonly nodes: number;
  readonly rollouts: number;
  /** The units that were stopped before the migration and are now paused to keep them stopped. */
  readonly paused: readonly string[];
  /** Recorded commits that the repository does not have. */
  readonly missingCommits: readonly string[];
}

export interface StateConversion {
  /** The desired state after the fleet's files were converted. */
  readonly current: DesiredState;
  readonly repository: Pick<Repository, "at">;
  readonly now: Date;
}

/**
 * Computes the writes that convert the first release's observed state. Newer or unreadable files are left unchanged.
 */
export async function convertState(
  old: ObservedBranches<ObservedFiles>,
  { current, repository, now }: StateConversion,
): Promise<ConvertedState> {
  const oldStates = documents(old.observed, isStatePath, legacyStateSchema);
  const oldLogs = readLogs(old.observed);
  const sightings: RecordedDigests[] = [
    ...oldLogs.flatMap(({ rounds }) => rounds.map((round) => ({ ...round, unitDigest: round.digest }))),
    ...oldStates.flatMap(([, { node, markers }]) =>
      markers.flatMap(({ commit, unit, unit_digest, digest }) =>
        commit === null ? [] : { commit, unit, unitDigest: unit_digest, targets: [{ node, digest }] },
      ),
    ),
  ];
  const digests = await DigestMap.of(current, sightings, async (commit) => {
    const files = await repository.at(commit);
    // The commit is not validated, because current rules may reject what was valid at the time.
    return files === undefined
      ? null
      : assembleDesiredState(
          readDraft(convertFiles(files, { now, secretDirectory: current.fleet.secrets.folder }).files),
        );
  });

  // The first release recorded no addresses, and identified a machine by its ID alone.
  const addresses = addressesOf(current.nodes);
  const laterStates = documents(
    filesWithWrites(old.observed, convertBranch(old.observed)),
    isStatePath,
    nodeStateSchema,
  );
  const states = new Map(laterStates.map(([, state]) => [state.node, state]));
  const context: LogContext = {
    digests,
    machineOf: (node) => ({
      address: addresses.get(node) ?? node,
      machine: states.get(node)?.machine_id?.slice(0, 12) ?? null,
    }),
  };
  const stateWrites = oldStates.map(([path, state]) => {
    const { address } = context.machineOf(state.node);
    const converted: NodeState = {
      ...state,
      v: STORED_FORMAT,
      markers: state.markers.map((marker) => convertMarker(marker, address, digests, current)),
    };
    states.set(state.node, converted);
    return [path, stableJson({ ...converted, v: 2 })] as const;
  });
  const nodeWrites = [...stateWrites, ...reportWrites(old.observed, states, context)];
  const live = withLaterFormats(
    old.live,
    new Map([...reportWrites(old.live, states, context), ...heartbeatWrites(old.live)]),
  );
  const logs = convertLogs(oldLogs, context);
  const observed = (): ObservedWrites => withLaterFormats(old.observed, new Map([...nodeWrites, ...logWrites(logs)]));

  const observedState = readObservedState(filesWithWrites(old.observed, observed()), filesWithWrites(old.live, live));
  const paused = planFleet(current, observedState, now).units.flatMap(({ unit, next }) => {
    const log = logs.get(rolloutDirectory(unit.id, unit.digest))?.log;
    if (log === undefined || log.stoppedBy === null || (next.kind !== "start" && next.kind !== "waiting")) return [];
    log.pause(`stopped before the upgrade: ${log.stoppedBy}`, now);
    return unit.id;
  });
  return {
    observed: observed(),
    live,
    nodes: states.size,
    rollouts: logs.size,
    paused,
    missingCommits: digests.missing,
  };
}

/** States and logs are first written in format 2. They then get their records and causes like those of any later release. */
function withLaterFormats(files: ObservedFiles, writes: ObservedWrites): ObservedWrites {
  return new Map([...writes, ...convertBranch(filesWithWrites(files, writes))]);
}

function documents<Value>(
  files: ObservedFiles,
  isWanted: (path: string) => boolean,
  schema: { safeParse(value: unknown): { readonly data?: Value } },
): readonly (readonly [path: string, value: Value])[] {
  return files.paths.filter(isWanted).flatMap((path) => {
    const { data } = schema.safeParse(parseJson(files.read(path)));
    return data === undefined ? [] : [[path, data] as const];
  });
}

function convertMarker(old: LegacyMarker, address: string, digests: DigestMap, current: DesiredState): Marker {
  const { unit, machine_id, verify_exit, resources, ...proof } = old;
  const declared = declarationOf(unit, current);
  const digest = digests.node(unit, old.digest);
  const requires = (declared?.requires ?? []).map((role) => unitId("role", role));

  const proved = {
    ...proof,
    digest,
    unit_digest: digests.unit(old.unit_digest),
    spec: digests.spec(old.unit_digest),
    resources: resources.map(({ owned, ...resource }) => ({
      ...resource,
      origin: owned
        ? originOfCreated(
            resource,
            resources.filter((other) => other.owned),
          )
        : ("found" as const),
      unlisted: true as const,
    })),
  };

  return {
    unit,
    result: verify_exit === 0 ? "converged" : "differs",
    digest,
    address,
    machine_id,
    visited_as: null,
    run_id: old.run_id,
    at: old.at,
    ...(requires.length > 0 && { requires }),
    failures: 0,
    proved: verify_exit === 0 ? proved : null,
  };
}

type Write = readonly [path: string, text: string];

function reportWrites(
  files: ObservedFiles,
  states: ReadonlyMap<string, NodeState>,
  { digests, machineOf }: LogContext,
): readonly Write[] {
  return documents(files, isReportPath, legacyReportSchema).map(([path, report]) => {
    const all = states.get(report.node)?.markers ?? [];
    // An old report applies to a node's last result only if both have the same digest.
    const compared = Object.fromEntries(
      Object.entries(report.digests)
        .map(([unit, digest]) => [unit, digests.node(unit, digest)] as const)
        .filter(([unit, digest]) => all.every((marker) => marker.unit !== unit || marker.digest === digest)),
    );

    const markers = all.filter(({ unit }) => unit in compared);
    const against = Object.fromEntries(markers.map((marker) => [marker.unit, markerId(marker)]));
    return [
      path,
      nodeReportText({
        ...report,
        v: STORED_FORMAT,
        address: machineOf(report.node).address,
        digests: compared,
        against,
      }),
    ];
  });
}

function heartbeatWrites(live: ObservedFiles): readonly Write[] {
  const { v, nodes } = Object(parseJson(live.read(HEARTBEATS_FILE))) as { v?: unknown; nodes?: object };
  if (v !== 1) return [];
  const heartbeats = Object.entries(nodes ?? {}).map(([node, heartbeat]): [string, Heartbeat] => [
    node,
    { ...heartbeat, drift_seen: undefined },
  ]);
  return [[HEARTBEATS_FILE, heartbeatsText(new Map(heartbeats))]];
}

interface OldLog {
  readonly directory: string;
  readonly paths: readonly string[];
  readonly events: readonly LooseEvent[];
  /** The lines that could not be parsed as events. */
  readonly corrupt: readonly string[];
  readonly rounds: readonly LegacyCreated[];
}

function readLogs(files: ObservedFiles): readonly OldLog[] {
  const segments = files.paths.filter((path) => rolloutOfSegment(path) !== null);
  return [...Map.groupBy(segments, directoryOf)].map(([directory, paths]) => {
    const lines = paths.flatMap((path) => (files.read(path) ?? "").split("\n").filter(Boolean));
    const parsed = lines.map((line) => looseEventSchema.safeParse(parseJson(line)).data);
    const events = parsed.filter((event) => event !== undefined).sort((a, b) => a.seq - b.seq);
    const corrupt = lines.filter((_line, index) => parsed[index] === undefined);

    return {
      directory,
      paths,
      events,
      corrupt,
      rounds: events.flatMap((event) => legacyCreatedSchema.safeParse(event).data ?? []),
    };
  });
}

/** The converted rollout logs, keyed by their new directory. */
type Logs = ReadonlyMap<string, { readonly log: ConvertedRolloutLog; readonly sources: readonly OldLog[] }>;

function convertLogs(oldLogs: readonly OldLog[], context: LogContext): Logs {
  const { digests } = context;
  // A later release may have run on the unconverted state and started the same rollout. Its events then follow the old ones.
  const oldestFirst = oldLogs.toSorted((a, b) => b.rounds.length - a.rounds.length);
  const byDirectory = Map.groupBy(oldestFirst, ({ directory, rounds: [first] }) =>
    first === undefined ? directory : rolloutDirectory(first.unit, digests.unit(first.digest)),
  );

  const rounds = oldLogs.flatMap((log) => log.rounds).sort((a, b) => a.generation - b.generation);
  const legacy = [...byDirectory].filter(([, sources]) => sources.some((source) => source.rounds.length > 0));
  return new Map(
    legacy.map(([directory, sources]) => {
      const log = new ConvertedRolloutLog(context);
      for (const event of sources.flatMap(({ events }) => events)) log.add(event);
      const { created } = log;
      const next =
        created && rounds.find(({ unit, generation }) => unit === created.unit && generation > created.generation);
      if (next) log.supersede(rolloutId(next.unit, digests.unit(next.digest)), next);
      return [directory, { log, sources }];
    }),
  );
}

function logWrites(logs: Logs): ObservedWrites {
  const writes = new Map<string, string | null>();
  for (const [directory, { log, sources }] of logs) {
    for (const path of sources.flatMap(({ paths }) => paths)) writes.set(path, null);
    for (const [run, events] of Map.groupBy(log.events, ({ run_id }) => run_id.replace(/[^\w.-]/g, "_")))
      writes.set(`${directory}/${run}.jsonl`, events.map((event) => `${stableJson({ ...event, v: 2 })}\n`).join(""));
    const unreadable = [
      ...sources.flatMap(({ corrupt }) => corrupt),
      ...log.unreadable.map((event) => JSON.stringify(event)),
    ];
    if (unreadable.length > 0) writes.set(`${directory}/unreadable.jsonl`, `${unreadable.join("\n")}\n`);
  }
  return writes;
}
