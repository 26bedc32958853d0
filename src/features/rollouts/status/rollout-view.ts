import type { DesiredState } from "../../../desired/desired-state.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import { withHistory } from "../../../engine/releases/with-history.ts";
import { hasErrors } from "../../../kit/diagnostic.ts";
import { isActionUnit } from "../../../model/operator-action.ts";
import { unitIdSchema } from "../../../model/scalar.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { readObservedState } from "../../../observed/read-observed-state.ts";
import { readSegments } from "../../../observed/read-segments.ts";
import type { Refusal } from "../../../output/result.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import { currentPlan, type UnitStatus, unitStatus } from "../../../plan/fleet/unit-status.ts";
import { type GroupStatus, groupStatuses } from "../../../plan/groups/group-status.ts";
import { foldRollout } from "../../../plan/rollout/fold-rollout.ts";
import { FINAL_ROLLOUT_STATES, type Rollout } from "../../../plan/rollout/rollout.ts";
import type { ObservedFiles, ObservedStore } from "../../../ports/observed-store.ts";
import type { Unit } from "../../../units/contract.ts";
import { createAncestorReader } from "../../../workspace/earlier-commits.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { unknownUnitRefusal } from "../../../workspace/unknown-unit.ts";

export type RolloutPorts = Pick<Ports, "repository" | "store" | "clock">;

export interface RolloutView {
  readonly store: ObservedStore;
  /** The desired state on main, or null if main is missing or invalid. */
  readonly state: DesiredState | null;
  /** The tip of main, or null if there is no main branch. */
  readonly main: { readonly branch: string; readonly commit: string } | null;
  readonly observedState: ObservedState;
  /** The files of the live branch. */
  readonly live: ObservedFiles;
  /** The plan of each unit on main, or null if main is missing or invalid. */
  readonly plans: readonly UnitPlan[] | null;
  /** The last reconciled commit, or null if there has been no run. */
  readonly reconciled: ObservedState["reconciled"];
  /** All recorded rollouts, sorted by ID. */
  readonly rollouts: readonly Rollout[];
  /**
   * The digest of each unit on main. It is null if main is missing or invalid, which must not prevent pausing a
   * rollout.
   */
  readonly wanted: ReadonlyMap<string, string> | null;
  /** The status of each unit on main. It is empty if `wanted` is null. */
  readonly statuses: ReadonlyMap<string, UnitStatus>;
  /** The status of each upgrade group, by its ID. */
  readonly groups: ReadonlyMap<string, GroupStatus>;
  /** The former names of each node, by its current name. */
  readonly aliases: ReadonlyMap<string, readonly string[]>;
  /** The units declared on main, by ID. */
  readonly units: ReadonlyMap<string, Unit>;
  /** Problems in the rollout logs, each in the form `path: message`. */
  readonly damaged: readonly string[];
}

/** Loads all rollouts from the observed state, together with the plans for main. */
export async function readRollouts(ports: RolloutPorts): Promise<RolloutView> {
  const { state: declared, merged, main, files } = await desired(ports.repository);
  const store = ports.store(declared?.fleet.observedBranch ?? DEFAULT_BRANCH);
  const { observed, live } = await store.read();
  const observedState = readObservedState(observed, live);

  const commits = createAncestorReader(
    ports.repository,
    { commit: main?.commit ?? null, files },
    null,
    ports.clock.now(),
  );
  const state = declared && (await withHistory(declared, observedState, commits));
  const plans = state === null || !merged ? null : currentPlan(state, observedState, ports.clock.now()).units;

  return {
    store,
    state: merged ? state : null,
    main,
    observedState,
    live,
    plans,
    reconciled: observedState.reconciled,
    // Restarts take no signals, and only `history` shows them.
    rollouts: foldAll(observedState.rollouts).filter(({ unit }) => !isActionUnit(unit)),
    wanted: plans === null ? null : new Map(plans.map(({ unit }) => [unit.id, unit.digest])),
    units: new Map(plans?.map(({ unit }) => [unit.id, unit])),
    statuses: new Map(plans?.map((plan) => [plan.unit.id, unitStatus(plan)])),
    aliases: new Map(state?.nodes.map(({ name, aliases }) => [name, aliases])),
    groups: groupStatuses(plans ?? []),
    damaged: observedState.damaged
      .filter(({ path }) => path.startsWith("rollouts/"))
      .map(({ path, message }) => `${path}: ${message}`),
  };
}

/** The observed branch to assume if fleet.yaml is unreadable, so that rollouts can still be stopped. */
const DEFAULT_BRANCH = "observed";

/**
 * Loads the desired state from main. Without a main branch, the working tree is used only to find the observed branch.
 */
async function desired(repository: RolloutPorts["repository"]) {
  const main = await repository.main();
  const files = main === null ? undefined : await repository.at(main.commit);
  const read = files ?? (await repository.workingTree());
  const { state, diagnostics } = loadDesired(read);

  return {
    state,
    merged: files !== undefined && !hasErrors(diagnostics),
    main,
    files: read,
  };
}

/** Reads one unit's rollouts directly from the observed files, which may be newer than a loaded view. */
export function readUnitRollouts(files: ObservedFiles, unit: string): readonly Rollout[] {
  const directory = `rollouts/${unit.replace(":", "/")}/`;
  const paths = files.paths.filter((path) => path.startsWith(directory));
  return foldAll(readSegments({ commit: files.commit, paths, read: (path) => files.read(path) }, []));
}

function foldAll(logs: ObservedState["rollouts"]): readonly Rollout[] {
  const folded = [...logs.values()].flatMap((events) => foldRollout(events) ?? []);
  return folded.sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** A parsed unit argument, such as `role:edge` or `role:edge@0123456789ab`. */
export interface NamedUnit {
  readonly unit: string;
  /** A prefix of the rollout's digest, or null to select the most relevant rollout. */
  readonly digest: string | null;
}

/** Returns the units that main declares or that have a rollout. */
export function knownUnits({ rollouts, wanted }: RolloutView): readonly string[] {
  return [...new Set([...(wanted?.keys() ?? []), ...rollouts.map((rollout) => rollout.unit)])].sort();
}

export function parseUnitArgument(written: string, view: RolloutView): NamedUnit | Refusal {
  const at = written.lastIndexOf("@");
  const [unit, digest] = at === -1 ? [written, null] : [written.slice(0, at), written.slice(at + 1)];
  const known = knownUnits(view);
  if (!unitIdSchema.safeParse(unit).success || !known.includes(unit)) return unknownUnitRefusal(unit, known);
  if (digest === null || /^[0-9a-f]{4,64}$/.test(digest)) return { unit, digest };
  const hint = `specify the first digits of the rollout's digest, such as ${unit}@0123456789ab`;
  return { code: "unknown-rollout", message: `${digest} is not a digest`, hint };
}

/**
 * Selects the rollout that an argument refers to: the version on main, else an unfinished one, else the newest. Returns
 * null if the unit has none.
 */
export function selectRollout(
  { unit, digest }: NamedUnit,
  rollouts: readonly Rollout[],
  wanted: RolloutView["wanted"],
): Rollout | Refusal | null {
  const own = rollouts.filter((rollout) => rollout.unit === unit).sort(newestFirst);
  if (digest !== null) return byDigest(unit, digest, own);
  const current = own.find((rollout) => rollout.digest === wanted?.get(unit));
  return current ?? own.find(({ state }) => !FINAL_ROLLOUT_STATES.has(state)) ?? own[0] ?? null;
}

function byDigest(unit: string, digest: string, own: readonly Rollout[]): Rollout | Refusal {
  const [found, other] = own.filter((rollout) => rollout.digest.startsWith(digest));
  if (found !== undefined && other === undefined) return found;
  const message =
    found === undefined ? `${unit} has no rollout ${digest}` : `${digest} matches several rollouts of ${unit}`;
  const ids = own.slice(0, 8).map(({ id }) => id);
  return { code: "unknown-rollout", message, hint: ids.length === 0 ? "it has none yet" : `it has ${ids.join(", ")}` };
}

/** Sorts rollouts by the creation of their last round, newest first. The generation and ID break ties. */
function newestFirst(a: Rollout, b: Rollout): number {
  return Date.parse(b.createdAt) - Date.parse(a.createdAt) || b.generation - a.generation || (a.id < b.id ? -1 : 1);
}

/** Returns true if the rollout is for the version on main, or null if main could not be loaded. */
export function isCurrentRollout(rollout: Rollout, wanted: RolloutView["wanted"]): boolean | null {
  return wanted === null ? null : wanted.get(rollout.unit) === rollout.digest;
}

export function isRefusal(value: object): value is Refusal {
  return "code" in value && "hint" in value;
}
