import { cached } from "../../kit/cached.ts";
import { abbreviateList } from "../../kit/text.ts";
import { changesOnlyRules, type RollbackPin, RULES } from "../../model/observed/rollback-events.ts";
import { ownerOf } from "../../model/unit.ts";
import { EMPTY_OBSERVED_STATE } from "../../observed/observed-state.ts";
import type { DeployedVersion } from "../../plan/deployed/deployed-version.ts";
import { concernsAccess } from "../../plan/deployed/revoked-resources.ts";
import { pathsOf } from "../../plan/drift/drift.ts";
import { purgedDirectories } from "../../plan/drift/ownership.ts";
import { isRemovedByRollback } from "../../plan/rollback/additions.ts";
import { pairResources, type ResourcePair } from "../../plan/rollback/changed-resources.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceProvides, resourceType } from "../../resources/index.ts";
import { directoriesAbove } from "../../resources/paths/unsafe-path.ts";
import type { Unit } from "../../units/contract.ts";
import { unitsOf } from "../../units/index.ts";
import { type LoadedVersion, loadDeployedFleet } from "../deployed/deployed-fleet.ts";
import { unreadableVersion } from "./node-releases.ts";
import type { RollbackFleet } from "./rollback-request.ts";
import type { Move } from "./select-moves.ts";

/** What going back means for the resources of a role. */
export interface ReviewedMoves {
  readonly pins: readonly RollbackPin[];
  readonly changed: readonly string[];
  readonly stays: readonly string[];
  readonly kept: readonly string[];
  readonly irreversible: readonly string[];
  /** The changed resources that cannot be restored, because main has replaced their secrets or given them to another role. */
  readonly unrestorable: readonly string[];
  /** Whether any resource goes back. */
  readonly restoresAny: boolean;
}

/** Loads both versions for every node that goes back, exactly as a run will, and compares them. */
export async function reviewMoves(unit: Unit, moves: readonly Move[], fleet: RollbackFleet): Promise<ReviewedMoves> {
  const deployed = moves.flatMap((move) => provisionalVersion(unit, move) ?? []);
  const names = new Set(deployed.map(({ node }) => node));
  const { state, loaded, unreadable } = await loadDeployedFleet(
    fleet.state,
    [{ unit, deployed }],
    names,
    fleet.commits,
  );
  if (unreadable[0] !== undefined) throw unreadableVersion(unit.id, unreadable[0].proof.commit);
  const byNode = new Map(loaded.map((one) => [one.version.node, one]));
  const pairs = loaded.flatMap(({ assignment, later = assignment }) => pairResources(assignment, later));
  const changed = pairs.filter(({ isChanged }) => isChanged);
  const distinct = (texts: readonly (string | null)[]): string[] => [...new Set(texts.flatMap((text) => text ?? []))];
  const pins = (await Promise.all(moves.map((move) => pinOf(move, byNode.get(move.release.node.name), fleet)))).flat();
  const purged = purgedDirectories([...(state.pinned?.values() ?? [])].flat());
  const remarks = changed.map((pair) => {
    const remark = whatStays(pair) ?? describePreexisting(pair, moves);
    return { remark, kept: pathsToKeep(pair, remark !== null, purged) };
  });
  const restoresRules = changed.length === 0 && pins.some(changesOnlyRules);
  return {
    pins,
    changed: restoresRules ? [RULES] : distinct(changed.map(({ id }) => id)),
    stays: distinct(remarks.map(({ remark, kept }) => remark && (kept.length > 0 ? remark + PURGED_LATER : remark))),
    kept: distinct(remarks.flatMap(({ kept }) => kept)),
    irreversible: distinct(pairs.map(whyIrreversible)),
    unrestorable: distinct(
      changed.map(({ id, earlier }) => (earlier?.isWithheld && !concernsAccess(earlier) ? id : null)),
    ),
    restoresAny: changed.some((pair) => whatStays(pair) === null),
  };
}

const PURGED_LATER = "; purge removes it once main no longer declares it";

/** Returns the paths of an addition that `purge` must spare. A directory may hold data, so it goes only if it is empty. */
function pathsToKeep({ earlier, later }: ResourcePair, stays: boolean, purged: ReadonlySet<string>): readonly string[] {
  if (earlier !== undefined || later === undefined || !(stays || resourceProvides(later.spec, "directory"))) return [];
  return pathsOf(later).filter((path) => directoriesAbove(path).some((directory) => purged.has(directory)));
}

/** Only loading it shows its digest with the present secrets. */
function provisionalVersion({ id, version, spec }: Unit, { release, to }: Move): DeployedVersion | null {
  const { node, marker, current, secrets } = release;
  if (to === null) return null;
  const { commit, unitDigest: unit_digest, digest, at } = to;
  const visit = { at, run_id: marker.run_id, grade: "transition", evidence: "" } as const;
  return {
    unit: id,
    node: node.name,
    verifiedOn: node.name,
    proof: { ...visit, resources: [], commit, version, unit_digest, digest, spec },
    secretsCommit: secrets,
    returnsFrom: current.commit,
    condition: "newer",
    isInstall: false,
    drift: [],
    isAdopted: false,
    adopted: [],
  };
}

const unitsBySource = new WeakMap<LoadedVersion["source"], readonly Unit[]>();

async function pinOf(
  { release, releasedBy }: Move,
  loaded: LoadedVersion | undefined,
  fleet: RollbackFleet,
): Promise<RollbackPin[]> {
  const { node, marker, current, secrets } = release;
  const shared = { node: node.name, secrets, visit: marker.run_id };
  if (loaded === undefined) {
    if (!marker.proved?.commit) return [];
    const { commit, version, unit_digest, digest, spec } = marker.proved;
    return [{ ...shared, from: null, to: { commit, version, unit_digest, digest, spec } }];
  }
  const { source, assignment, unit, version } = loaded;
  const units = cached(unitsBySource, source, () => unitsOf(source, EMPTY_OBSERVED_STATE));
  const earlier = units.find(({ id }) => id === unit.id) ?? unit;
  const later = (await fleet.commits.load(current.commit, unit.id))?.roles.get(ownerOf(unit.id));
  const { commit, unit_digest } = version.proof;
  return [
    {
      ...shared,
      from: {
        commit: releasedBy,
        version: later?.version ?? null,
        unit_digest: current.unitDigest,
        digest: current.digest,
      },
      to: { commit, version: earlier.version, unit_digest, digest: assignment.digest, spec: earlier.spec },
    },
  ];
}

function whatStays({ id, earlier, later }: ResourcePair): string | null {
  if (earlier?.isWithheld) return `${id} is not restored, because that could bring back revoked access`;
  if (earlier !== undefined || later === undefined || isHealthCheck(later.spec)) return null;
  return isRemovedByRollback(later) ? null : `${id} is new in the release, and is not undone`;
}

/** rollcall removes only what it has created. */
function describePreexisting({ id, earlier, later }: ResourcePair, moves: readonly Move[]): string | null {
  if (earlier !== undefined || later === undefined || isHealthCheck(later.spec)) return null;
  const nodes = moves.flatMap(({ to, release: { node, marker } }) =>
    to !== null && marker.proved?.resources.some((one) => one.id === id && one.on_release === null) ? node.name : [],
  );
  return nodes.length === 0 ? null : `${id} existed on ${abbreviateList(nodes)} before the release, and is not undone`;
}

function whyIrreversible({ id, earlier, later, isChanged }: ResourcePair): string | null {
  const why = later && resourceType(later.spec.type).whyIrreversible?.(later.spec, earlier?.spec, isChanged);
  return why ? `${id} ${why}` : null;
}
