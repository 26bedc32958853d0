import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { groupBy } from "../../kit/group-by.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { EMPTY_OBSERVED_STATE } from "../../observed/observed-state.ts";
import { type DeployedVersion, versionKey } from "../../plan/deployed/deployed-version.ts";
import { claimsTakenFrom, indexResources, withoutRevokedAccess } from "../../plan/deployed/revoked-resources.ts";
import type { UnitPlan } from "../../plan/fleet/fleet-plan.ts";
import { nodeTemplateScope } from "../../templates/node-scope.ts";
import type { Assignment, Unit } from "../../units/contract.ts";
import { assignmentsOf, type PinnedState, unitsOf } from "../../units/index.ts";
import { unitTarget } from "../../units/unit-target.ts";

export interface EarlierCommits {
  /**
   * Loads an ancestor of main, or returns null if the commit is none, or cannot be loaded. The nodes in `currentNodes`
   * are taken from main. If `unit` is a parcel, its signature is verified with main's signers.
   */
  load(commit: string, unit: string, currentNodes?: ReadonlySet<string>): Promise<DesiredState | null>;
}

/** A deployed version as it was read from its commit. */
export interface LoadedVersion {
  readonly version: DeployedVersion;
  /** The id of the unit whose newest version waits. */
  readonly waiting: string;
  readonly unit: Unit;
  readonly assignment: Assignment;
  readonly source: DesiredState;
}

export interface DeployedFleet {
  /** The desired state of main, in which the nodes have their deployed versions instead of the waiting ones. */
  readonly state: PinnedState;
  readonly loaded: readonly LoadedVersion[];
  readonly unreadable: readonly DeployedVersion[];
}

/** Reads the deployed versions of these nodes from their commits. */
export async function loadDeployedFleet(
  main: DesiredState,
  plans: readonly Pick<UnitPlan, "unit" | "deployed">[],
  names: ReadonlySet<string>,
  commits: EarlierCommits,
): Promise<DeployedFleet> {
  const nodes = new Map(main.nodes.map((node) => [node.name, node]));
  const loaded: LoadedVersion[] = [];
  const unreadable: DeployedVersion[] = [];
  for (const { unit, deployed } of plans) {
    const wanted = deployed.filter(({ node }) => names.has(node));
    for (const versions of groupBy(wanted, versionKey).values()) {
      const found = await loadVersions(versions, { waiting: unit, nodes, commits });
      const read = new Set(found.map(({ version }) => version));
      loaded.push(...found);
      unreadable.push(...versions.filter((version) => !read.has(version)));
    }
  }
  const pinned = [...groupBy(loaded, ({ version }) => version.node)].flatMap(([name, own]) => {
    const node = nodes.get(name);
    return node === undefined ? [] : [[name, pinnedAssignments(node, own, main)] as const];
  });
  return { state: { ...main, pinned: new Map(pinned) }, loaded, unreadable };
}

interface LoadContext {
  readonly waiting: Unit;
  readonly nodes: ReadonlyMap<string, Node>;
  readonly commits: EarlierCommits;
}

/** Loads one version for several nodes. Nodes for which it cannot be rendered are left out. */
async function loadVersions(versions: readonly DeployedVersion[], context: LoadContext): Promise<LoadedVersion[]> {
  const { waiting, nodes, commits } = context;
  const [first] = versions;
  const source = first === undefined ? null : await commits.load(first.proof.commit, first.unit);
  const declared = source && unitsOf(source, EMPTY_OBSERVED_STATE).find(({ id }) => id === first?.unit);
  if (first === undefined || source === null || !declared || declared.refusal !== null) return [];
  const { commit, unit_digest: digest, spec, version: number } = first.proof;
  const then = new AssignmentIndex(source, first.unit, nodes);
  const changed = versions.filter(({ node, isInstall }) => isInstall && !then.describesSameMachine(node));
  const names = new Set(changed.map(({ node }) => node));
  const combined = names.size === 0 ? null : await commits.load(commit, first.unit, names);
  const now = combined && new AssignmentIndex(combined, first.unit, nodes);
  const newest = new Map(waiting.targets.map((target) => [target.node, target.digest]));
  const assignmentOf = ({ node, isInstall, proof, verifiedOn }: DeployedVersion): Assignment | undefined => {
    if (!names.has(node)) return [then.of(node)].find((one) => isInstall || one?.digest === proof.digest);
    const own = now?.of(node);
    // The waiting change is in the node's own file, so only a node that main declares alike shows what came before.
    if (own?.digest === newest.get(node) && newest.get(verifiedOn) === newest.get(node)) return then.of(verifiedOn);
    return own?.unitDigest === declared.digest ? own : undefined;
  };
  const found = versions.flatMap((version) => {
    const [assignment, node] = [assignmentOf(version), nodes.get(version.node)];
    if (assignment?.mode !== "enforce" || node === undefined) return [];
    return { version, assignment, target: unitTarget(node, "converge", assignment.digest) };
  });
  const replaced = new Set(found.map(({ version }) => version.node));
  const targets = [...declared.targets.filter(({ node }) => !replaced.has(node)), ...found.map(({ target }) => target)];
  const unit = { ...declared, digest, spec, version: number, targets, startsByHand: false, mustFailFirst: false };
  return found.map(({ version, assignment }) => ({ version, waiting: waiting.id, unit, assignment, source }));
}

/** Finds one unit's assignments in an earlier desired state, by the names that the nodes have on main. */
class AssignmentIndex {
  readonly #state: DesiredState;
  readonly #unit: string;
  readonly #current: ReadonlyMap<string, Node>;
  readonly #earlier: ReadonlyMap<string, Node>;

  constructor(state: DesiredState, unit: string, current: ReadonlyMap<string, Node>) {
    this.#state = state;
    this.#unit = unit;
    this.#current = current;
    this.#earlier = new Map(state.nodes.flatMap((node) => [...node.aliases, node.name].map((name) => [name, node])));
  }

  of(name: string): Assignment | undefined {
    const node = this.#node(name);
    const assignment = node && assignmentsOf(node, this.#state).find(({ unit }) => unit === this.#unit);
    return node && assignment && { ...assignment, scope: nodeTemplateScope(node), isPinned: true };
  }

  /** Returns whether the unit was declared for the node, with the name, address and facts that it has now. */
  describesSameMachine(name: string): boolean {
    const identity = (node: Node | undefined): string => stableJson([node?.name, node?.address, node?.facts]);
    return identity(this.#node(name)) === identity(this.#current.get(name)) && this.of(name) !== undefined;
  }

  #node(name: string): Node | undefined {
    const names = [name, ...(this.#current.get(name)?.aliases ?? [])];
    return names.map((one) => this.#earlier.get(one)).find((node) => node !== undefined);
  }
}

/** Returns a node's assignments with each waiting unit replaced by its deployed version. */
function pinnedAssignments(node: Node, loaded: readonly LoadedVersion[], main: DesiredState): readonly Assignment[] {
  const current = assignmentsOf(node, main);
  const resources = indexResources(current.flatMap((one) => one.resources));
  const others = current.filter(({ unit }) => !loaded.some(({ waiting }) => waiting === unit));
  const enforced = others.flatMap((one) => (one.registeredAt === null && one.mode === "enforce" ? one.resources : []));
  const pinned = loaded.map(({ assignment, source, version, waiting }) => {
    const formerPasswords = source.exposedSecrets.filter((value) => !main.exposedSecrets.includes(value));
    const takenClaims = claimsTakenFrom(assignment, enforced);
    const declarations = { resources, takenClaims, formerPasswords };
    const kept = assignment.resources.map((one) => withoutRevokedAccess(one, declarations, version.isInstall));
    return { waiting, assignment: { ...assignment, resources: kept } };
  });
  const leaving = pinned.filter(({ waiting }) => !current.some(({ unit }) => unit === waiting));
  return [
    ...current.map((one) => pinned.find(({ waiting }) => waiting === one.unit)?.assignment ?? one),
    ...leaving.map(({ assignment }) => assignment),
  ];
}
