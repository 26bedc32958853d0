import { cached } from "../../kit/cached.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { RollbackPin } from "../../model/observed/rollback-events.ts";
import { ownerOf } from "../../model/unit.ts";
import { EMPTY_OBSERVED_STATE } from "../../observed/observed-state.ts";
import type { DeployedVersion } from "../../plan/deployed/deployed-version.ts";
import { concernsAccess } from "../../plan/deployed/revoked-resources.ts";
import { isRemovedByRollback } from "../../plan/rollback/additions.ts";
import { pairResources, type ResourcePair } from "../../plan/rollback/changed-resources.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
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
  const { loaded, unreadable } = await loadDeployedFleet(fleet.state, [{ unit, deployed }], names, fleet.commits);
  if (unreadable[0] !== undefined) throw unreadableVersion(unit.id, unreadable[0].proof.commit);
  const byNode = new Map(loaded.map((one) => [one.version.node, one]));
  const pairs = loaded.flatMap(({ assignment, later = assignment }) => pairResources(assignment, later));
  const changed = pairs.filter(({ isChanged }) => isChanged);
  const distinct = (texts: readonly (string | null)[]): string[] => [...new Set(texts.flatMap((text) => text ?? []))];
  return {
    pins: (await Promise.all(moves.map((move) => pinOf(move, byNode.get(move.release.node.name), fleet)))).flat(),
    changed: distinct(changed.map(({ id }) => id)),
    stays: distinct(changed.map((pair) => whatStays(pair) ?? describePreexisting(pair, moves))),
    irreversible: distinct(pairs.map(whyIrreversible)),
    unrestorable: distinct(
      changed.map(({ id, earlier }) => (earlier?.isWithheld && !concernsAccess(earlier) ? id : null)),
    ),
    restoresAny: changed.some((pair) => whatStays(pair) === null),
  };
}

/** Only loading it shows its digest with the present secrets. */
function provisionalVersion({ id }: Unit, { release, to }: Move): DeployedVersion | null {
  const { node, marker, current, secrets } = release;
  if (to === null || marker.proved === null) return null;
  return {
    unit: id,
    node: node.name,
    verifiedOn: node.name,
    proof: { ...marker.proved, commit: to.commit, unit_digest: to.unitDigest, digest: to.digest },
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
