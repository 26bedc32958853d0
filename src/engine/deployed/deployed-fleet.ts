import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { parseUnit } from "../../model/unit.ts";
import { EMPTY_OBSERVED_STATE } from "../../observed/observed-state.ts";
import { type DeployedVersion, isReturning, versionKey } from "../../plan/deployed/deployed-version.ts";
import {
  assetsTakenFrom,
  type CurrentDeclarations,
  containsText,
  filesThatServicesLack,
  hasSecret,
  indexResources,
  withoutRevokedAccess,
} from "../../plan/deployed/revoked-resources.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { pairResources } from "../../plan/rollback/changed-resources.ts";
import { withOnlyUpgrade } from "../../plan/upgrades/recorded-paths.ts";
import type { DeclaredResource, PlacedResource } from "../../resources/contract.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { asReturningSpec } from "../../resources/paths/omitted-attributes.ts";
import type { Assignment, Unit } from "../../units/contract.ts";
import { comparedAssignmentsOf, type PinnedState, unitsOf } from "../../units/index.ts";
import { followedBackupsOf, isParcel } from "../../units/unit-predicates.ts";
import { unitTarget } from "../../units/unit-target.ts";
import { AssignmentIndex } from "./assignment-index.ts";
import type { EarlierCommits } from "./earlier-commits.ts";
import { findSparedResources } from "./spared-resources.ts";

/** A deployed version as it was read from its commit. */
export interface LoadedVersion {
  readonly version: DeployedVersion;
  /** The id of the unit whose newest version waits. */
  readonly waiting: string;
  readonly unit: Unit;
  readonly assignment: Assignment;
  readonly source: DesiredState;
  /** The release from which a rollback returns. */
  readonly later?: Assignment | undefined;
  /** The withheld files without which a new machine must not get this version. */
  readonly lacks: readonly string[];
}

export interface DeployedFleet {
  /** The desired state of main, in which the nodes have their deployed versions instead of the waiting ones. */
  readonly state: PinnedState;
  readonly loaded: readonly LoadedVersion[];
  readonly unreadable: readonly DeployedVersion[];
}

/**
 * Reads the deployed versions of these nodes from their commits. With `keepsAdopted`, the edits that the waiting version
 * declares are withheld, because healing them would restart their services twice, only to arrive at the same content.
 */
export async function loadDeployedFleet(
  main: DesiredState,
  plans: readonly Pick<UnitPlan, "unit" | "deployed">[],
  names: ReadonlySet<string>,
  commits: EarlierCommits,
  keepsAdopted = false,
): Promise<DeployedFleet> {
  const nodes = new Map(main.nodes.map((node) => [node.name, node]));
  const found: ReadVersion[] = [];
  const unreadable: DeployedVersion[] = [];
  for (const { unit, deployed } of plans) {
    const wanted = deployed.filter(({ node }) => names.has(node));
    for (const versions of Map.groupBy(wanted, versionKey).values()) {
      const own = await loadVersions(versions, { waiting: unit, nodes, commits, main });
      const read = new Set(own.map(({ version }) => version));
      found.push(...own);
      unreadable.push(...versions.filter((version) => !read.has(version)));
    }
  }

  const byNode = [...Map.groupBy(found, ({ version }) => version.node)].flatMap(([name, own]) => {
    const node = nodes.get(name);
    return node === undefined ? [] : { name, ...pinVersions(node, own, main, keepsAdopted) };
  });
  const pinned = new Map(byNode.map(({ name, assignments }) => [name, assignments]));
  return { state: { ...main, pinned }, loaded: byNode.flatMap(({ loaded }) => loaded), unreadable };
}

type ReadVersion = Omit<LoadedVersion, "lacks">;

interface LoadContext {
  readonly main: DesiredState;
  readonly waiting: Unit;
  readonly nodes: ReadonlyMap<string, Node>;
  readonly commits: EarlierCommits;
}

/** Loads one version for several nodes. Nodes for which it cannot be rendered are left out. */
async function loadVersions(versions: readonly DeployedVersion[], context: LoadContext): Promise<ReadVersion[]> {
  const { waiting, nodes } = context;
  const [first] = versions;
  if (first === undefined) return [];

  const source = await loadCommit(first, context);
  const declared = source && unitsOf(source, EMPTY_OBSERVED_STATE).find(({ id }) => id === first.unit);
  if (source === null || !declared || (isParcel(declared) && declared.refusal !== null)) return [];

  const { unit_digest: digest, spec, version: number } = first.proof;
  const then = new AssignmentIndex(source, first.unit, nodes);
  // A rollback also brings a node to a commit that describes it differently, or not at all.
  const isRenderedAgain = (version: DeployedVersion): boolean =>
    version.isInstall ||
    isReturning(version) ||
    (version.surroundings !== undefined && then.of(version.node)?.digest !== version.proof.digest);

  const changed = versions.filter((version) => isRenderedAgain(version) && !then.describesSameMachine(version.node));
  const names = new Set(changed.map(({ node }) => node));
  const combined = names.size === 0 ? null : await loadCommit(first, context, names);
  const now = combined && new AssignmentIndex(combined, first.unit, nodes);

  const newest = new Map(waiting.targets.map((target) => [target.node, target.digest]));
  const assignmentOf = (version: DeployedVersion): Assignment | undefined => {
    const { node, proof, verifiedOn } = version;
    if (!names.has(node)) {
      const earlier = then.of(node);
      return isRenderedAgain(version) || earlier?.digest === proof.digest ? earlier : undefined;
    }

    const own = now?.of(node);
    // If the waiting change is in the node's own file, only another node that main declares alike shows what came before.
    const hasWaitingChange = own?.digest === newest.get(node) && own?.digest !== proof.digest;
    const isPeerAlike = verifiedOn !== node && newest.get(verifiedOn) === newest.get(node);
    if (hasWaitingChange && isPeerAlike) return then.of(verifiedOn);
    return own?.unitDigest === declared.digest ? own : undefined;
  };

  const hasOtherPeers = first.surroundings?.peers !== undefined;
  const original = hasOtherPeers ? await context.commits.load(first.proof.commit, first.unit) : null;
  const found = versions.flatMap((version) => {
    const rendered = assignmentOf(version);
    const node = nodes.get(version.node);
    if (rendered?.mode !== "enforce" || node === undefined) return [];

    const spared = hasOtherPeers ? findSparedResources(rendered, node, original) : [];
    if (spared === null) return [];

    const assignment = spared.length === 0 ? rendered : { ...rendered, spared };
    return { version, assignment, target: unitTarget(node, "converge", assignment.digest) };
  });

  const replaced = new Set(found.map(({ version }) => version.node));
  const targets = [...declared.targets.filter(({ node }) => !replaced.has(node)), ...found.map(({ target }) => target)];
  // A commit that is loaded with other peers does not say which role has the backup.
  const followsBackups = followedBackupsOf(hasOtherPeers ? waiting : declared);
  const unit: Unit = {
    ...declared,
    digest,
    spec,
    version: number,
    targets,
    ...(declared.kind === "role" && { followsBackups }),
    ...(isParcel(declared) && { startsByHand: false }),
    ...(declared.kind === "command" && { mustFailFirst: false }),
  };
  const read = found.map(({ version, assignment }) => ({ version, waiting: waiting.id, unit, assignment, source }));
  if (first.returnsFrom === undefined) return read;

  const release = await context.commits.load(first.returnsFrom, first.unit, first.surroundings);
  if (release === null) return [];

  const later = new AssignmentIndex(release, first.unit, nodes);
  return read.map((loaded) => returningFrom(later.of(loaded.version.node) ?? later.any(), loaded));
}

function returningFrom(later: Assignment | undefined, read: ReadVersion): ReadVersion {
  const { assignment, unit } = read;
  const changed = new Set(
    pairResources(assignment, later ?? assignment)
      .filter((pair) => pair.isChanged)
      .map((pair) => pair.id),
  );

  const resources = assignment.resources.map(
    (resource): PlacedResource => ({
      ...resource,
      spec: changed.has(resource.spec.id) ? asReturningSpec(resource.spec) : resource.spec,
      returning: changed.has(resource.spec.id) ? "changed" : "unchanged",
    }),
  );

  return {
    ...read,
    later,
    unit: unit.kind === "role" ? { ...unit, isReturning: true } : unit,
    assignment: { ...assignment, resources, returnsFrom: later?.resources ?? [] },
  };
}

async function loadCommit(
  { unit, proof, surroundings }: DeployedVersion,
  { commits, main, waiting }: LoadContext,
  currentNodes?: ReadonlySet<string>,
): Promise<DesiredState | null> {
  const state = await commits.load(proof.commit, unit, { ...surroundings, currentNodes });
  return state !== null && waiting.kind === "upgrade"
    ? withOnlyUpgrade(state, parseUnit(unit)?.name ?? "", main)
    : state;
}

/** A rollback may use every value that is still deployed on the node, or that main still has. A repair needs a successor. */
function secretsInUse(
  { source, version, later }: ReadVersion,
  main: DesiredState,
): Pick<CurrentDeclarations, "formerPasswords" | "isUsable"> {
  const former = source.exposedSecrets.filter((value) => !main.exposedSecrets.includes(value));
  const isRequested = isReturning(version) || (main.restoring === version.node && !version.isInstall);
  if (!isRequested && version.surroundings?.peers === undefined) return { formerPasswords: former };

  const deployed = later?.resources ?? [];
  const references = new Set(deployed.flatMap(secretRefsOf));
  return {
    formerPasswords: former.filter((password) => !deployed.some((resource) => containsText(resource, password))),
    isUsable: (reference) => references.has(reference) || hasSecret(main, reference),
  };
}

/** Returns a node's assignments with each waiting unit replaced by its deployed version. */
function pinVersions(
  node: Node,
  loaded: readonly ReadVersion[],
  main: DesiredState,
  keepsAdopted: boolean,
): { readonly assignments: readonly Assignment[]; readonly loaded: readonly LoadedVersion[] } {
  const current = comparedAssignmentsOf(node, main);
  const resources = indexResources(current.flatMap((assignment) => assignment.resources));
  const others = current.filter(({ unit }) => !loaded.some(({ waiting }) => waiting === unit));
  const enforced = others
    .filter(({ registeredAt, mode }) => registeredAt === null && mode === "enforce")
    .flatMap((assignment) => assignment.resources);

  const pinned = loaded.map((read) => {
    const { assignment, source, version } = read;
    const takenAssets = assetsTakenFrom(assignment, enforced);
    const declarations = { resources, takenAssets, ...secretsInUse(read, main) };

    const isKept = ({ spec }: DeclaredResource): boolean => keepsAdopted && version.adopted.includes(spec.id);
    const kept = assignment.resources.map((resource) =>
      isKept(resource)
        ? { ...resource, isWithheld: true as const }
        : withoutRevokedAccess(resource, declarations, version.isInstall),
    );

    const drains = source.roles.get(assignment.name)?.drain !== undefined;
    const lacks = version.isInstall ? filesThatServicesLack(kept, takenAssets, drains) : [];
    const { keptPaths } = version;
    return { ...read, assignment: { ...assignment, resources: kept, ...(keptPaths && { keptPaths }) }, lacks };
  });

  const leaving = pinned.filter(({ waiting }) => !current.some(({ unit }) => unit === waiting));
  const assignments = [
    ...current.map((assignment) => pinned.find(({ waiting }) => waiting === assignment.unit)?.assignment ?? assignment),
    ...leaving.map(({ assignment }) => assignment),
  ];
  return { assignments, loaded: pinned };
}
