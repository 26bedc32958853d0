import { groupBy } from "../../kit/group-by.ts";
import type { NodeEffect, PackageChange, Step, UndoEffect, WayBack } from "../../model/node/node-effect.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { UnitName } from "../../model/node/node-question.ts";
import { unitKey } from "../../model/node/node-question.ts";
import type { Marker } from "../../model/record/marker.ts";
import type { Action } from "../../resources/contract.ts";
import { accountOf } from "../../resources/user/accounts.ts";
import type { Unit } from "../../units/contract.ts";
import { LEAVING } from "./steps.ts";

/**
 * In which order taking back works. It is not the reverse of doing: a service that restarts before its old file is back runs with the new
 * one, and an account cannot go while a process has it.
 */
const PHASES = [
  "stop",
  "own",
  "package",
  "path",
  "account",
  "daemon",
  "enablement",
  "service",
  "dependent",
  "gone",
  "record",
] as const;
type Phase = (typeof PHASES)[number];

interface Back {
  readonly phase: Phase;
  readonly effect: UndoEffect;
}

interface Undoing extends Pick<WayBack, "effects" | "keep"> {
  /** Resources that nothing takes back, each with the reason: then the rest stays too, unless it is guarded. */
  readonly lasting: readonly { readonly resource: string; readonly why: string }[];
}

/** From what will be done and what was found, the way back to what was found. */
function undoOf(steps: readonly Step[], facts: NodeFacts): Undoing {
  const found: (Back & { readonly step: number })[] = [];
  const lasting = new Map<string, string>();
  for (const [step, { resource, effects, undo }] of [...steps.entries()].reverse()) {
    for (const effect of undo ?? []) found.push({ phase: "own", effect, step });
    if (undo !== undefined) continue;
    for (const effect of effects.toReversed()) {
      const back = inverse(effect, facts);
      if (typeof back === "string") lasting.set(resource, back);
      else found.push(...back.map((one) => ({ ...one, step })));
    }
  }
  const ordered = PHASES.flatMap((phase) => {
    const latestFirst = found.filter((one) => one.phase === phase);
    // A service may need those declared above it, so services come back in declared order.
    return phase === "service" ? latestFirst.toReversed() : latestFirst;
  });
  const once = groupBy(ordered, ({ effect }) => JSON.stringify(effect));
  return {
    effects: [...once.values()].flatMap((same) =>
      same.slice(0, 1).map(({ effect }) => ({ effect, steps: same.map(({ step }) => step) })),
    ),
    keep: [...new Set(ordered.flatMap(({ effect }) => (effect.do === "restore-file" ? [effect.path] : [])))],
    lasting: [...lasting].map(([resource, why]) => ({ resource, why })),
  };
}

/** Why a change with these actions cannot be rolled back, as the predicate of a sentence; null if it can. */
export function whyIrreversible(actions: readonly Action[], facts: NodeFacts): string | null {
  const effects = actions.flatMap((action) => (action.undo === null ? action.effects : []));
  return effects.map((effect) => inverse(effect, facts)).find((back) => typeof back === "string") ?? null;
}

/** A text says why there is none. There is no default case, so that the compiler demands an answer for each operation. */
function inverse(effect: NodeEffect, facts: NodeFacts): readonly Back[] | string {
  switch (effect.do) {
    case "write-file":
    case "remove-file":
      return [{ phase: "path", effect: { do: "restore-file", path: effect.path } }];
    case "make-directory":
    case "remove-directory":
      return [{ phase: "path", effect: directoryBefore(effect.path, facts) }];
    case "set-account":
      return accountBefore(effect, facts);
    case "install-package":
    case "remove-package":
      return packagesBefore([effect], facts);
    case "change-packages":
      return packagesBefore(effect.changes, facts);
    case "load-config":
      return [{ phase: "service", effect: { ...effect, reverts: true } }];
    case "reload-daemon":
      return [{ phase: "daemon", effect }];
    case "enable-unit":
    case "disable-unit": {
      const { unit } = effect;
      const wasEnabled = facts.units.get(unitKey(unit))?.unitFileState === "enabled";
      if (wasEnabled) return [{ phase: "enablement", effect: { do: "enable-unit", unit } }];
      return [{ phase: "stop", effect: { do: "disable-unit", unit } }];
    }
    case "start-unit":
    case "stop-unit":
    case "restart-unit":
    case "reload-unit": {
      const { unit } = effect;
      const wasUp = RUNNING.has(facts.units.get(unitKey(unit))?.activeState ?? "");
      if (!wasUp) return [{ phase: "stop", effect: { do: "quiet-unit", unit } }];
      return [
        ...dependentsBefore(unit, facts),
        { phase: "service", effect: { do: effect.do === "reload-unit" ? "reload-unit" : "restart-unit", unit } },
      ];
    }
    case "note-pending":
    case "clear-pending": {
      const { unit } = effect;
      const record = facts.pending.get(unitKey(unit));
      if (record === undefined) return [{ phase: "record", effect: { do: "clear-pending", unit } }];
      return [{ phase: "record", effect: { do: "note-pending", unit, ...record } }];
    }
    case "validate-unit":
    case "check-config":
      return [];
    case "run-command":
      return "runs a command";
    case "patch-packages":
      return "installs updates";
    case "remove-account":
      return "removes an account";
    case "reboot":
      return "reboots the node";
    // The actions of parcels and upgrades declare their own rollback.
    case "run-step":
    case "keep-backup":
    case "fetch-program":
    case "stage-file":
    case "stage-backup":
    case "check-program":
    case "stop-service":
    case "place-staged":
    case "drop-staged":
    case "watch-service":
    case "undo-start":
    case "undo-stop":
    case "undo-files":
    case "keep-container":
    case "fetch-image":
    case "make-container":
    case "stop-container":
    case "swap-container":
    case "start-container":
    case "watch-container":
    case "drop-container":
    case "undo-container-start":
    case "undo-container-swap":
    case "undo-container-stop":
      return "declares no rollback";
  }
}

/** A service that is just starting, or starts again and again, is on. */
const RUNNING = new Set(["active", "activating", "reloading"]);

/** systemd does not pass a restart on to a dependent that has stopped or failed meanwhile. */
function dependentsBefore(unit: UnitName, facts: NodeFacts): readonly Back[] {
  return (facts.units.get(unitKey(unit))?.dependents ?? [])
    .map((name) => ({ name, user: unit.user }))
    .filter((dependent) => facts.units.get(unitKey(dependent))?.subState === "running")
    .map((dependent) => ({ phase: "dependent", effect: { do: "start-unit", unit: dependent } }));
}

function directoryBefore(path: string, facts: NodeFacts): UndoEffect {
  const was = facts.paths.get(path)?.found ?? null;
  if (was === null) return { do: "remove-directory", path };
  const { mode, owner, group } = was;
  return { do: "make-directory", path, mode, owner, group };
}

function accountBefore(
  { name, uid, password }: Extract<NodeEffect, { do: "set-account" }>,
  facts: NodeFacts,
): readonly Back[] | string {
  const was = accountOf(name, facts);
  if (was === undefined) return "changes an account that could not be read";
  if (was === null) return [{ phase: "gone", effect: { do: "remove-account", name } }];
  const { home, shell, groups } = was;
  const effect = {
    do: "set-account",
    name,
    system: false,
    home,
    shell,
    groups,
    needsHome: false,
    ...(uid === undefined ? {} : { uid: was.uid }),
    ...(password === undefined ? {} : { password: "!" as const }),
  } as const;
  return [{ phase: "account", effect }];
}

function packagesBefore(done: readonly PackageChange[], facts: NodeFacts): readonly Back[] {
  const changes = done.map(({ name }) => packageBefore(name, facts));
  return [{ phase: "package", effect: { do: "change-packages", changes, reverts: true } }];
}

function packageBefore(name: string, facts: NodeFacts): PackageChange {
  const [plain = name, named] = name.split(":");
  const was = (facts.packages.get(name) ?? facts.packages.get(plain))?.instances.find(
    ({ status, native, architecture }) =>
      status === "installed" && (named === undefined ? native : [named, "all"].includes(architecture)),
  );
  if (was === undefined) return { do: "remove-package", name };
  return { do: "install-package", name, version: was.version, repair: false };
}

/** What of a unit decides how a visit for it is taken back. */
interface UndoPolicy {
  readonly unit: Pick<Unit, "id" | "onFailure" | "confirmWaitMs" | "reversible">;
  /** Of this target: what it is asked to be. */
  readonly digest: string;
  /** How its last visit ended, before this one began. */
  readonly earlier: Pick<Marker, "result" | "digest"> | undefined;
}

/** An upgrade whose run has died in the middle is taken back by its node after so many milliseconds: its service may be down. */
const DEAD_RUN_MS = 5000;

/** null: this visit cannot be taken back, and the node is left as it is. */
export function wayBackOf(
  steps: readonly Step[],
  facts: NodeFacts,
  { unit, digest, earlier }: UndoPolicy,
): WayBack | null {
  const { effects, keep, lasting } = undoOf(steps, facts);
  // Mended drift is not wanted back, nor is what was released.
  const isHeal = earlier?.result === "converged" && earlier.digest === digest;
  const isWhole = lasting.length === 0 && !isHeal && !steps.some(({ role }) => role.startsWith(LEAVING));
  const isGuarded = steps.some(({ confirm }) => confirm === true);
  if (effects.length === 0 || !(isWhole || isGuarded)) return null;
  const dead = unit.reversible ? ({ until: "finish", waitMs: DEAD_RUN_MS } as const) : null;
  return {
    ...{ unit: unit.id, effects, keep },
    afresh: earlier?.result !== "begun" && earlier?.result !== "differs",
    onFailure: isWhole && unit.onFailure === "rollback",
    guard: isGuarded ? { until: "confirm", waitMs: unit.confirmWaitMs } : dead,
  };
}
