import * as z from "zod";
import type { NodeFacts, UnitFact } from "../../model/node/node-facts.ts";
import type { NodeOperation, UnitValidation } from "../../model/node/node-operation.ts";
import { NO_QUERIES, type UnitName, unitKey } from "../../model/node/node-query.ts";
import { guessServer } from "../../model/node/servers.ts";
import { absolutePath, account, boolean, text } from "../../model/scalar.ts";
import { commonKeys } from "../common-keys.ts";
import type { Action, CompareContext, DeclaredResource, ObservedResourceState, ResourceFinding } from "../contract.ts";
import { serviceInterruptionOf } from "../due-restart.ts";
import { haveSameValuesExcept } from "../key-problems.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { findTriggerAssets } from "../unit-notices.ts";
import { isCrashLooping, isMasked, isUnitActive, unitExists } from "../unit-state.ts";
import { shellCommandSchema, validationRuns } from "../validate-key.ts";
import { activeTriggerQueries, describeActiveTriggers, socketActions } from "./active-triggers.ts";
import { installLinkQueries } from "./install-links.ts";
import { ownUnitFiles } from "./own-unit-files.ts";
import { compareUnit } from "./unit-comparison.ts";
import { UNIT_DOCS } from "./unit-docs.ts";
import { listLooseMembers } from "./unit-members.ts";
import { unitProblems } from "./unit-problems.ts";
import { unitService } from "./unit-service.ts";
import type { UnitSpec } from "./unit-spec.ts";
import { triggerOf } from "./unit-triggers.ts";
import {
  dependentValidations,
  serverValidationsOf,
  validationsOfDependents,
  validationsOfOtherRoles,
  validationsWithKept,
  withServerValidations,
} from "./unit-validations.ts";

const schema = z
  .strictObject({
    type: z.literal("systemd_unit"),
    ...commonKeys,
    name: z
      .string()
      .max(255)
      .regex(
        /^[A-Za-z0-9:_.\\-][A-Za-z0-9:_.\\@-]*\.(service|socket|timer|path|target|mount|automount|swap|slice)$/,
        "must be a full unit name such as caddy.service, backup.timer or srv-data.mount",
      )
      .describe("With its suffix: `caddy.service`, `backup@home.timer`."),
    state: z
      .enum(["started", "stopped"], { error: "must be started or stopped" })
      .optional()
      .describe("Whether it runs. Not managed when left out."),
    enabled: boolean.optional().describe("Whether it starts at boot. Not managed when left out."),
    unit_file: absolutePath
      .optional()
      .describe(
        "Its unit file, from a file or package above in this role; must exist before the unit is started or enabled.",
      ),
    restart_on: z
      .array(text)
      .default([])
      .describe("Ids of resources above whose change restarts it; the files that it is started from are implied."),
    reload_on: z.array(text).default([]).describe("Ids of resources above whose change reloads it."),
    validate: shellCommandSchema
      .optional()
      .describe(
        "A command that must pass before each start, restart or reload, such as `nginx -t`. If it fails, the service is not touched.",
      ),
    user: account.optional().describe("User whose systemd manager runs the unit. Default: the system manager."),
  })
  .transform((written): UnitSpec => ({ ...written, id: written.id ?? `systemd_unit:${written.name}` }));

/** The `systemd_unit` resource type, which manages a system or user unit. */
export const systemdUnit: ResourceType<UnitSpec> = {
  type: "systemd_unit",
  alwaysHashed: ["restart_on", "reload_on"],
  summary: "A systemd unit: started or stopped, enabled at boot or not, restarted when its files change.",
  query: "systemctl show and is-enabled of all units of a manager; lstat of unit_file",
  docs: UNIT_DOCS,
  schema,
  state: ({ state }) => state,
  problems: (resource, siblings) => unitProblems(resource, siblings),
  needs: ({ unit_file, user }) => ({ paths: [unit_file], accounts: [user] }),
  writes: () => [],
  assets: (spec) => [`unit:${unitKey(unitName(spec))}`],
  stands: ({ spec }, facts) => stands(unitFact(spec, facts)),
  removal,
  queries: (spec) => ({
    ...NO_QUERIES,
    units: [unitName(spec)],
    probes: activeTriggerQueries(spec),
    paths: [
      ...(spec.unit_file === undefined ? [] : [{ path: spec.unit_file, hash: false, entries: false }]),
      ...installLinkQueries(spec),
    ],
  }),
  observe: ({ spec }, facts) => observe(spec, facts),
  compare,
  actions: (resource, finding, facts) => [
    ...validation(resource, finding, facts),
    ...socketActions(finding),
    ...singleAction(finding.verb, operations(resource, finding, facts)),
  ],
  describe: ({ name }, finding) => {
    const interruption = serviceInterruptionOf(finding);
    if (name.endsWith(".socket") && interruption !== null) return "also restarts its service, if that runs";
    if (name.endsWith(".mount") && interruption === "restart") return "unmounts it first, which empties a tmpfs";
    const restarts = membersToRestart(finding).map((member) => `restarts ${member}`);
    return [...restarts, ...partsToStart(finding).map((part) => `starts ${part}`)].join(", ");
  },
  service: { of: unitService },
  agrees: (one, other) => haveSameValuesExcept(one, other, "restart_on", "reload_on", "validate"),
  triggers: {
    causedBy: (resource, other, facts, siblings) =>
      triggerOf(resource.spec, resource.role, other, unitFact(resource.spec, facts), siblings),
    keys: ["restart_on", "reload_on"],
  },
  accounts: { user: ({ user }) => user },
  reporting: { remarks: ({ spec }, facts) => describeActiveTriggers(spec, facts) },
  scripts: { runs: validationRuns },
  disruption: {
    interrupts: (change) => (change.verb === "stop" ? "stop" : serviceInterruptionOf(change)),
    mayRestart: ({ name }, params) => (params?.may_restart === true ? [name] : []),
  },
};

function compare(
  resource: DeclaredResource<UnitSpec>,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const unit = unitName(resource.spec);
  const finding = compareUnit(resource, unitKey(unit), facts, context);
  // A unit that cannot reload is restarted instead.
  if (finding?.params.restart !== true && finding?.params.reload !== true) return finding;
  const resources = context.everyResource ?? context.siblings;
  const members = finding.params.restart === true ? listLooseMembers(resource.spec, context.siblings) : [];
  const params = {
    ...finding.params,
    ...(members.length > 0 && { members }),
    ...(isUncertainReload(resource.spec, finding, context) && { may_restart: true }),
  };
  return withServerValidations({ ...finding, params }, [
    ...validationsOfOtherRoles(unit, { role: resource.role, validate: resource.spec.validate }, resources, facts),
    ...validationsOfDependents(unit, resources, facts),
  ]);
}

/** Nobody has asked for an implied reload, and git cannot say whether the unit of a package has one. */
function isUncertainReload(spec: UnitSpec, { params }: ResourceFinding, context: CompareContext): boolean {
  const causes = params.because as readonly string[];
  const isAskedFor =
    causes.some((id) => spec.reload_on.includes(id)) || findTriggerAssets(context.changing, spec.name).length > 0;
  const isKnown = guessServer(spec.name) !== null || ownUnitFiles(spec, undefined, context.siblings).length > 0;
  return params.reload === true && spec.name.endsWith(".service") && !isAskedFor && !isKnown;
}

/**
 * Returns `validate` as a separate action. If it fails, the restart has not begun, so the rollback does not restart the
 * service either.
 */
function validation(
  resource: DeclaredResource<UnitSpec>,
  finding: ResourceFinding,
  facts: NodeFacts,
): readonly Action[] {
  const unit = unitName(resource.spec);
  const own = ownValidations(resource, facts).map(
    (validation): NodeOperation => ({ do: "validate-unit", ...validation, unit }),
  );
  const operations = [...own, ...dependentValidations(serverValidationsOf(finding), unit.user)];
  return operations.length === 0 || finding.verb !== "start" ? [] : singleAction("validate", operations);
}

function ownValidations({ spec, role }: DeclaredResource<UnitSpec>, facts: NodeFacts): readonly UnitValidation[] {
  return validationsWithKept(unitName(spec), spec.validate === undefined ? [] : [spec.validate], facts, role);
}

/** Returns whether a unit exists in a form that can run. A masked unit does not count. */
function stands(fact: UnitFact | undefined): boolean {
  if (fact === undefined || !fact.reachable || !unitExists(fact) || isMasked(fact)) return false;
  // systemd loads an instance of a template under any name, so only one that is in use was there before.
  return !(fact.id.includes("@") && fact.activeState === "inactive" && fact.unitFileState === "disabled");
}

/** A unit is also disabled if it was only declared started, because its package may have enabled it. */
function removal({ name, user, state, enabled }: UnitSpec): Readonly<Record<string, string>> | null {
  if (state !== "started" && enabled !== true) return null;
  return { name, ...(user === undefined ? {} : { user }), state: "stopped", enabled: "false" };
}

function observe(spec: UnitSpec, facts: NodeFacts): ObservedResourceState | null {
  const fact = unitFact(spec, facts);
  // An unknown state must not be reported as stopped, or a second instance could be started.
  if (fact === undefined || !fact.reachable)
    return { active: null, enabled: null, unit_file_present: null, active_state: "unknown" };

  const pending = facts.pending.get(unitKey(unitName(spec)));
  if (!unitExists(fact) && !isUnitActive(fact) && pending === undefined) return null;

  return {
    active: isUnitActive(fact),
    enabled: fact.unitFileState === "enabled",
    unit_file_present: isUnitFilePresent(spec, fact, facts),
    active_state: fact.activeState,
    sub_state: fact.subState,
    unit_file_state: fact.unitFileState,
    ...(fact.loadState === "loaded" ? {} : { load_state: fact.loadState }),
    ...(fact.result === "success" || fact.result === "" ? {} : { result: fact.result }),
    ...(fact.id === spec.name || fact.id === "" ? {} : { alias_of: fact.id }),
    ...(isCrashLooping(fact) ? { restarts: fact.restarts } : {}),
    ...(fact.needDaemonReload ? { needs_daemon_reload: true } : {}),
    ...(pending === undefined ? {} : { pending: { how: pending.how, because: pending.because } }),
  };
}

function isUnitFilePresent(spec: UnitSpec, fact: UnitFact, facts: NodeFacts): boolean {
  if (spec.unit_file === undefined) return fact.fragmentPath !== "";
  const path = facts.paths.get(spec.unit_file);
  return path !== undefined && path.found !== null;
}

/**
 * Returns the operations for a unit. It is enabled before it starts, since systemd forgets an unreferenced oneshot, and
 * stopped before it is disabled, which may remove its alias. The plan adds the daemon-reload.
 */
function operations(
  resource: DeclaredResource<UnitSpec>,
  finding: ResourceFinding,
  facts: NodeFacts,
): readonly NodeOperation[] {
  const unit = unitName(resource.spec);
  const { verb, params, reasons } = finding;
  const reenable = reasons.includes("enablement-due") ? { reenable: true } : {};
  const enabling: NodeOperation = { do: "enable-unit", unit, ...reenable };
  if (verb === "enable") return [enabling];
  if (verb === "disable") return [{ do: "disable-unit", unit }];

  const { restart, reload, enable } = params;
  const due = restart === true || reload === true || facts.pending.has(unitKey(unit));
  const enablement: NodeOperation[] =
    typeof enable === "boolean" ? [enable ? enabling : { do: "disable-unit", unit }] : [];

  const state: NodeOperation[] = [
    stateOperation(finding, resource, facts),
    ...membersToRestart(finding).map((name) => ({ do: "restart-unit", unit: { ...unit, name } }) as const),
    ...partsToStart(finding).map((name) => ({ do: "start-unit", unit: { ...unit, name } }) as const),
    ...(due ? [{ do: "clear-pending", unit } as const] : []),
  ];
  return verb === "start" ? [...enablement, ...state] : [...state, ...enablement];
}

/**
 * Returns the start, stop, restart or reload operation. A stopped unit is restarted too, because an earlier step may
 * have started it with the old files.
 */
function stateOperation(
  finding: ResourceFinding,
  resource: DeclaredResource<UnitSpec>,
  facts: NodeFacts,
): NodeOperation {
  const { verb, params } = finding;
  const unit = unitName(resource.spec);
  if (verb === "stop") return { do: "stop-unit", unit };
  if (params.restart !== true && params.reload !== true) return { do: "start-unit", unit };

  const validated = [...ownValidations(resource, facts), ...serverValidationsOf(finding)];
  return {
    do: params.restart === true ? "restart-unit" : "reload-unit",
    unit,
    ...(validated.length > 0 && { validated }),
  };
}

function partsToStart({ params }: Pick<ResourceFinding, "params">): readonly string[] {
  return (params.units as readonly string[] | undefined) ?? [];
}

function membersToRestart({ params }: Pick<ResourceFinding, "params">): readonly string[] {
  return (params.members as readonly string[] | undefined) ?? [];
}

function unitName(spec: UnitSpec): UnitName {
  return { name: spec.name, user: spec.user ?? null };
}

function unitFact(spec: UnitSpec, facts: NodeFacts): UnitFact | undefined {
  return facts.units.get(unitKey(unitName(spec)));
}
