import type { DesiredState } from "../../../desired/desired-state.ts";
import { formerNames } from "../../../desired/former-names.ts";
import { cached } from "../../../kit/cached.ts";
import { resourceName } from "../../../model/node/resource-name.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { NO_UNITS, type UnitDigests, unitDigestsOf, withLaterNames } from "../../../plan/fleet/changed-units.ts";
import { rollbacksByUnit } from "../../../plan/rollback/rollback-log.ts";
import { assignmentIn } from "../../../units/assignment-in.ts";
import { declarationOf } from "../../../units/index.ts";
import { isContinuousUnit } from "../../../units/kinds.ts";
import { validMarkers } from "../predict/known-state.ts";

/** Compares main's tip with the result of the merge, and each node with the tip. Nodes have the names of the result. */
export class ProposedChange {
  /** The name at the tip of each node that the change renames. */
  readonly formerNames: ReadonlyMap<string, string>;
  /** The nodes of which the change requires something else, keyed by unit. */
  readonly targets: ReadonlyMap<string, ReadonlySet<string>>;
  readonly #tip: DesiredState | null;
  readonly #before: UnitDigests;
  readonly #after: UnitDigests;
  readonly #tipNodes: ReadonlySet<string>;
  readonly #observedState: ObservedState;
  readonly #lacking = new Map<string, readonly string[]>();
  #rollbacks: ReturnType<typeof rollbacksByUnit> | undefined;

  /** Without a tip, the change declares everything. */
  constructor(tip: DesiredState | null, result: DesiredState, observedState: ObservedState) {
    const known = new Set(tip?.nodes.map(({ name }) => name));
    this.formerNames = formerNames(result.nodes, (name) => known.has(name));
    this.#tip = tip;
    this.#after = enforcedDigests(result);
    this.#before = tip === null ? NO_UNITS : withLaterNames(enforcedDigests(tip), this.#after);
    this.#tipNodes = new Set(this.#before.nodes);
    this.#observedState = observedState;

    // A role that only observes from now on leaves its resources alone.
    const units = [...new Set([...this.#after.units.keys(), ...this.#before.units.keys()])];
    const changed = units
      .filter((unit) => declarationOf(unit, result)?.mode !== "observe")
      .map((unit) => [unit, new Set(this.#after.nodes.filter((node) => this.#differs(unit, node)))] as const);
    this.targets = new Map(changed.filter(([, nodes]) => nodes.size > 0));
  }

  affects(unit: string, node: string): boolean {
    return this.targets.get(unit)?.has(node) === true;
  }

  /** Returns whether the change gives a unit to a node that did not have it. */
  assigns(unit: string, node: string): boolean {
    return this.affects(unit, node) && this.#tipDigest(unit, node) === undefined;
  }

  /** Returns whether promoting the change promotes the unit. That is not so if it only gives the unit to new nodes. */
  promotes(unit: string): boolean {
    const isRevised = this.#before.units.get(unit)?.digest !== this.#after.units.get(unit)?.digest;
    return isRevised || [...(this.targets.get(unit) ?? [])].some((node) => this.#tipNodes.has(node));
  }

  /** Returns whether an operator's rollback holds the unit at the tip. */
  isRolledBack(unit: string): boolean {
    this.#rollbacks ??= rollbacksByUnit(this.#observedState);
    return this.#rollbacks.get(unit)?.[0]?.endedBy === null;
  }

  /** Returns the units that the tip declares otherwise than the node has them. */
  lackedBy(node: string): readonly string[] {
    return cached(this.#lacking, node, () => {
      const markers = validMarkers(node, this.#observedState);
      const units = new Set([...this.#before.units.keys(), ...[...markers.keys()].filter(isContinuousUnit)]);
      return [...units].filter((unit) => {
        const wanted = this.#tipDigest(unit, node);
        return wanted !== markers.get(unit)?.digest && (wanted !== undefined || isContinuousUnit(unit));
      });
    });
  }

  /** Returns the lacking units from which earlier work in this one can come. A resource may have moved between roles. */
  originsOf(unit: string, node: string): readonly string[] {
    const lacked = this.lackedBy(node);
    return lacked.includes(unit) ? [unit] : lacked;
  }

  /** Returns whether a digest is that of the tip's version of a unit for this node. */
  isTipVersion(unit: string, node: string, digest: string | undefined): boolean {
    return digest !== undefined && digest === this.#tipDigest(unit, node);
  }

  /** Returns whether the tip's version of a unit has a resource on this node. It is named as in a plan's items. */
  isDeclaredAtTip(unit: string, node: string, resource: string): boolean {
    const assignment = this.#tip && assignmentIn(this.#tip, unit, this.formerNames.get(node) ?? node);
    return assignment?.resources.some(({ spec }) => resourceName(spec, spec) === resource) === true;
  }

  #tipDigest(unit: string, node: string): string | undefined {
    return this.#before.units.get(unit)?.targets.get(node);
  }

  #differs(unit: string, node: string): boolean {
    return this.#tipDigest(unit, node) !== this.#after.units.get(unit)?.targets.get(node);
  }
}

function enforcedDigests(state: DesiredState): UnitDigests {
  const digests = unitDigestsOf(state);
  const units = [...digests.units].filter(([unit]) => declarationOf(unit, state)?.mode !== "observe");
  return { ...digests, units: new Map(units) };
}
