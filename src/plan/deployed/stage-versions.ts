import type { DesiredState } from "../../desired/desired-state.ts";
import { cached } from "../../kit/cached.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { RolloutEvent } from "../../model/observed/rollout-event.ts";
import { rolloutId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Unit, UnitTarget } from "../../units/contract.ts";
import { proofGeneration } from "../releases/proof-generation.ts";
import type { BoardCell } from "../status/cell.ts";
import { hasOtherRules } from "../waves/role-versions.ts";

interface Version {
  readonly unit: string;
  readonly proof: NonNullable<Marker["proved"]>;
}

interface StageVersion<Verified> {
  /** For each cohort of the stage, a node's proof of the version. */
  readonly byCohort: ReadonlyMap<string | undefined, Verified>;
  readonly first: Verified;
}

/** Finds the last version of a unit that a whole stage completed. A fleet without stages is one stage. */
export class StageVersions<Verified extends Version> {
  readonly #unit: Unit;
  readonly #state: DesiredState;
  readonly #cells: readonly BoardCell[];
  readonly #verifiedOn: (node: string) => Verified | null;
  readonly #stageOf: ReadonlyMap<string, number>;
  readonly #logs: ObservedState["rollouts"];
  readonly #known = new Map<number | undefined, StageVersion<Verified> | null>();

  constructor(
    { unit, cells }: { readonly unit: Unit; readonly cells: readonly BoardCell[] },
    verifiedOn: (node: string) => Verified | null,
    context: {
      readonly state: DesiredState;
      readonly stageOf: ReadonlyMap<string, number>;
      readonly observedState: ObservedState;
    },
  ) {
    this.#unit = unit;
    this.#state = context.state;
    this.#cells = cells;
    this.#verifiedOn = verifiedOn;
    this.#stageOf = context.stageOf;
    this.#logs = context.observedState.rollouts;
  }

  /** Returns what a new or rebuilt node gets while the newest version waits. `own` is its marker from before. */
  of({ node, cohort }: UnitTarget, own: Marker | undefined): Verified | null {
    const stage = this.#stageOf.get(node);
    const version = cached(this.#known, stage, () => this.#completedIn(stage));
    if (version === null) return null;
    // Values that no node of the stage has are a change of their own, which waits like any other.
    return version.byCohort.get(cohort) ?? (own === undefined ? null : version.first);
  }

  #completedIn(stage: number | undefined): StageVersion<Verified> | null {
    const members = this.#unit.targets.filter(
      ({ node, action }, index) =>
        action === "converge" && this.#stageOf.get(node) === stage && takesPart(this.#cells[index]),
    );
    const having = members.flatMap((target) => {
      const version = this.#verifiedOn(target.node);
      return version === null ? [] : { target, version };
    });

    const generations = new Map<string, number>();
    const generationOf = ({ unit, proof }: Version): number =>
      cached(generations, `${unit} ${proof.unit_digest} ${proof.commit}`, () =>
        proofGeneration(unit, proof, this.#logs),
      );
    having.sort((a, b) => generationOf(a.version) - generationOf(b.version));

    const isOutdated = ({ target, version }: (typeof having)[number]): boolean =>
      version.unit !== this.#unit.id ||
      version.proof.digest !== target.digest ||
      hasOtherRules(this.#state, version.proof);
    // The oldest version that waits for replacement has reached every node. One that a rollback has left is not listed.
    const first = having.find(isOutdated)?.version;
    if (first === undefined) return null;

    const log = this.#logs.get(rolloutId(first.unit, first.proof.unit_digest)) ?? [];
    if (!reachedEveryTarget(log, new Set(members.map(({ node }) => node)))) return null;

    const cohorts = Map.groupBy(having, ({ target }) => target.cohort);
    const byCohort = new Map(
      [...cohorts].map(([cohort, own]) => [
        cohort,
        own.find(({ version }) => version.proof.spec === first.proof.spec)?.version ?? first,
      ]),
    );
    return { byCohort, first };
  }
}

/** Nodes that decline or claim the unit, or that are marked down, do not keep their stage from completing. */
function takesPart(cell: BoardCell | undefined): boolean {
  return (
    cell?.state === "applied" || (cell?.state === "pending" && cell.reason !== "down" && cell.reason !== "disabled")
  );
}

/** Returns whether a rollout at some time had succeeded on all its targets among these nodes. */
function reachedEveryTarget(log: readonly RolloutEvent[], nodes: ReadonlySet<string>): boolean {
  const open = new Set<string>();
  for (const event of log) {
    const targets = event.event === "created" ? event.targets : [];
    for (const { node } of targets) if (nodes.has(node)) open.add(node);
    if (event.event !== "node-succeeded") continue;

    const wasOpen = open.delete(event.node);
    if (wasOpen && open.size === 0) return true;
  }

  // Only the logs of finished rollouts are ever deleted.
  return open.size === 0;
}
