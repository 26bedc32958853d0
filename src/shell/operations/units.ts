import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, UnitValidation } from "../../model/node/node-operation.ts";
import type { UnitName } from "../../model/node/node-query.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { guessServer, provesItsReload } from "../../model/node/servers.ts";
import * as simulatedCommands from "../../simulation/commands.ts";
import * as simulatedUnits from "../../simulation/units/unit-operations.ts";
import type { OperationBlock } from "../block.ts";
import { STEP_FUNCTIONS } from "../functions/steps.ts";
import { UNIT_FUNCTIONS } from "../functions/units.ts";
import { runValidation, runValidationOfDependent } from "../functions/validation.ts";
import { formatPendingRestart, pendingFile } from "../pending-record.ts";
import { keptOrDeclared } from "../services/kept-validations.ts";
import proveReloadScript from "../services/prove-reload.sh";
import { SERVER_FUNCTIONS } from "../services/servers.ts";
import { quote, quoteWords } from "../text.ts";
import { defineOperation, type OperationDefinitions, type OperationRollback, type RollbackStep } from "./contract.ts";

interface OnUnit {
  readonly unit: UnitName;
}

/**
 * Renders the start of a unit and waits for the result. Its failed state is reset first, unless `forgiven`, because a
 * start limit would outlast the fix. An upgrade, which has reset it before its stop, restarts the unit, since something else
 * may have started the old program meanwhile.
 */
const startUnit = ({ unit, forgiven = false }: OnUnit & { readonly forgiven?: boolean }): string =>
  forgiven
    ? `rc_my_manager ${who(unit)} || return 1
rc_my_load_changes ${quote(unit.name)} && rc_my_systemctl restart -- ${quote(unit.name)} || rc_my_explain_unit_failure ${quote(unit.name)}`
    : `rc_my_run ${who(unit)} start ${quote(unit.name)}`;

interface Guarded extends OnUnit {
  readonly guards?: readonly UnitValidation[];
}

const restartUnit = (operation: Guarded): string =>
  `${renderGuards(operation)}rc_my_run ${who(operation.unit)} restart ${quote(operation.unit.name)}`;

/** Renders the reload of a unit. A stopped unit is started, and a unit that cannot reload is restarted. */
const reloadUnit = (operation: Guarded): string =>
  `${renderGuards(operation)}rc_my_reload_unit ${who(operation.unit)} ${quote(operation.unit.name)}`;

function renderGuards({ unit, guards = [] }: Guarded): string {
  return guards
    .map(({ unit: name, run, role }) => quoteWords(unit.name, name, keptOrDeclared({ ...unit, name }, run, role)))
    .map((words) => `rc_my_guard_server ${who(unit)} ${words} && `)
    .join("");
}

const validateUnit: OperationBlock<"validate-unit"> = ({ run, unit, role, isDependent }) => {
  if (unit === undefined) return runValidation(run);
  const command = keptOrDeclared(unit, run, role);
  return isDependent ? runValidationOfDependent(command, unit.name) : runValidation(command);
};

/**
 * Renders the stop of a unit, including a unit that is still starting. One that had to be killed would otherwise stay
 * listed as failed, even after its file is removed.
 */
const stopUnit = ({ unit }: OnUnit): string =>
  `rc_my_stop ${who(unit)} ${quote(unit.name)} && rc_my_reset_failed ${who(unit)} ${quote(unit.name)}`;

/**
 * Renders the enabling of a unit by its real name, because systemctl rejects aliases. An instance keeps its `@` suffix.
 */
const enableUnit = ({ unit, reenable = false }: OnUnit & { readonly reenable?: boolean }): string =>
  `rc_my_enable ${who(unit)} ${quote(unit.name)} ${reenable ? "reenable" : "enable"}`;

/** Renders the disabling of a unit, including runtime links that would last until the next boot. */
const disableUnit = ({ unit }: OnUnit): string => `rc_my_disable ${who(unit)} ${quote(unit.name)}`;

const reloadDaemon = ({ user }: { readonly user: string | null }): string => `rc_my_reload ${quote(user ?? "")}`;

/** Clears the failure of a system unit that no longer exists, which systemd would list until the next boot. */
export const forgetUnit: (input: { readonly name: string }) => NodeOperation = defineOperation("forget-unit", {
  shell: ({ name }) => `rc_my_forget ${quote(name)}`,
  functions: [UNIT_FUNCTIONS],
  simulate: () => null,
  inverse: () => [],
  flush: "itself",
});

function who(unit: UnitName): string {
  return quote(unit.user ?? "");
}

/**
 * Records a pending restart. It is flushed to disk before the change that causes it, so that a killed run cannot lose
 * it.
 */
const notePending: OperationBlock<"note-pending"> = ({ unit, how, because }) =>
  `rc_store ${quote(pendingFile(unit))} ${quote(formatPendingRestart(unit, { how, because }))} || rc_fail write-failed`;

/** Clears a pending restart. If a power cut comes before the run's records are flushed, the restart is repeated. */
const clearPending: OperationBlock<"clear-pending"> = ({ unit }) =>
  `rm -f "$rc_state"/${quote(pendingFile(unit))} || rc_fail write-failed`;

/** The systemd states in which a service counts as running, including while it starts or restarts. */
const RUNNING = new Set(["active", "activating", "reloading"]);

function enablementBefore(operation: NodeOperation & { readonly unit: UnitName }, facts: NodeFacts): OperationRollback {
  const { unit } = operation;
  const wasEnabled = facts.units.get(unitKey(unit))?.unitFileState === "enabled";
  if (wasEnabled) return [{ phase: "enablement", operation: { do: "enable-unit", unit } }];
  return [{ phase: "stop", operation: { do: "disable-unit", unit } }];
}

function activityBefore(operation: NodeOperation & { readonly unit: UnitName }, facts: NodeFacts): OperationRollback {
  const { unit } = operation;
  const wasUp = RUNNING.has(facts.units.get(unitKey(unit))?.activeState ?? "");
  if (!wasUp) return [{ phase: "stop", operation: { do: "quiet-unit", unit } }];
  const verb = operation.do === "reload-unit" ? "reload-unit" : "restart-unit";
  const guards = "validated" in operation && { guards: operation.validated };
  return [...dependentsBefore(unit, facts), { phase: "service", operation: { do: verb, unit, ...guards } }];
}

/**
 * Returns the rollback steps that start a unit's dependents again, because systemd does not restart a dependent that
 * has stopped or failed.
 */
function dependentsBefore(unit: UnitName, facts: NodeFacts): readonly RollbackStep[] {
  return (facts.units.get(unitKey(unit))?.dependents ?? [])
    .map((name) => ({ name, user: unit.user }))
    .filter((dependent) => facts.units.get(unitKey(dependent))?.subState === "running")
    .map((dependent) => ({ phase: "dependent", operation: { do: "start-unit", unit: dependent } }));
}

function pendingBefore(operation: NodeOperation & { readonly unit: UnitName }, facts: NodeFacts): OperationRollback {
  const { unit } = operation;
  const record = facts.pending.get(unitKey(unit));
  if (record === undefined) return [{ phase: "record", operation: { do: "clear-pending", unit } }];
  return [{ phase: "record", operation: { do: "note-pending", unit, ...record } }];
}

export const UNIT_OPERATIONS = {
  "reload-daemon": {
    shell: reloadDaemon,
    functions: [UNIT_FUNCTIONS],
    simulate: (node, { user }) => simulatedUnits.reloadDaemon(node, user),
    inverse: (operation) => [{ phase: "daemon", operation }],
    runsProgram: true,
    flush: "itself",
  },
  "enable-unit": {
    shell: enableUnit,
    functions: [UNIT_FUNCTIONS],
    simulate: (node, { unit, reenable }) => simulatedUnits.enableUnit(node, unit, reenable),
    inverse: enablementBefore,
    runsProgram: true,
    flush: "at-end",
  },
  "disable-unit": {
    shell: disableUnit,
    functions: [UNIT_FUNCTIONS],
    simulate: (node, { unit }) => simulatedUnits.disableUnit(node, unit),
    inverse: enablementBefore,
    runsProgram: true,
    flush: "at-end",
  },
  "start-unit": {
    shell: startUnit,
    functions: [UNIT_FUNCTIONS],
    simulate: (node, { unit }) => simulatedUnits.loadChangedFiles(node, unit) ?? simulatedUnits.startUnit(node, unit),
    inverse: activityBefore,
    runsProgram: true,
    mayStartServices: true,
    flush: "at-end",
  },
  "stop-unit": {
    shell: stopUnit,
    functions: [UNIT_FUNCTIONS],
    simulate: (node, { unit }) => simulatedUnits.stopUnit(node, unit),
    inverse: activityBefore,
    runsProgram: true,
    flush: "at-end",
  },
  "restart-unit": {
    shell: restartUnit,
    functions: [UNIT_FUNCTIONS, SERVER_FUNCTIONS, proveReloadScript],
    simulate: (node, { unit }) => simulatedUnits.loadChangedFiles(node, unit) ?? simulatedUnits.restartUnit(node, unit),
    inverse: activityBefore,
    runsProgram: true,
    mayStartServices: true,
    flush: "at-end",
  },
  "reload-unit": {
    shell: reloadUnit,
    functions: [UNIT_FUNCTIONS, SERVER_FUNCTIONS, proveReloadScript],
    simulate: (node, { unit }) => simulatedUnits.loadChangedFiles(node, unit) ?? simulatedUnits.reloadUnit(node, unit),
    onlyReloads: ({ unit }, facts) => {
      const fact = facts.units.get(unitKey(unit));
      if (fact?.subState !== "running") return null;
      const { server = guessServer(unit.name), invocation } = fact;
      return [{ isProven: provesItsReload(server), invocations: [invocation] }];
    },
    inverse: activityBefore,
    runsProgram: true,
    mayStartServices: true,
    flush: "at-end",
  },
  "note-pending": {
    shell: notePending,
    simulate: (node, { unit, how, because }) => {
      node.pending.set(unitKey(unit), { how, because });
      return null;
    },
    inverse: pendingBefore,
    flush: "itself",
  },
  "clear-pending": {
    shell: clearPending,
    simulate: (node, { unit }) => {
      node.pending.delete(unitKey(unit));
      return null;
    },
    inverse: pendingBefore,
    flush: "itself",
  },
  "validate-unit": {
    shell: validateUnit,
    functions: [STEP_FUNCTIONS],
    simulate: (node, { run }) => simulatedCommands.simulateValidation(node, run),
    inverse: () => [],
    runsKeptValidations: true,
    runsProgram: true,
    flush: "itself",
  },
} satisfies Partial<OperationDefinitions>;
