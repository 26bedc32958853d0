import { unitValidationFile } from "../../model/node/applied-validations.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type UnitName, unitKey } from "../../model/node/node-query.ts";
import type { Service, ServiceState } from "../capabilities/managed-service.ts";
import { hasCrashed, isCrashLooping, isUnitActive } from "../unit-state.ts";
import { findJobFault } from "./job-fault.ts";
import type { TriggeredUnit } from "./unit-triggers.ts";
import { dependentValidations, validationsOfDependents, validationsOfServer } from "./unit-validations.ts";

interface DeclaredUnit extends TriggeredUnit {
  readonly enabled?: boolean | undefined;
  readonly validate?: string | undefined;
}

export function unitService(spec: DeclaredUnit): Service {
  const { name, state, enabled, validate } = spec;
  const unit = { name, user: spec.user ?? null };
  return {
    name: unit,
    isStarted: state === "started",
    isStopped: state === "stopped",
    runsCode: /\.(service|target)$/.test(name),
    state: (facts) => stateOf(unit, facts),
    restart: (resources, _parts, facts) => ({
      validation: [
        ...(validate === undefined ? [] : [{ do: "validate-unit", run: validate } as const]),
        ...dependentValidations(
          [
            ...validationsOfServer(unit, resources, facts).filter(({ run }) => run !== validate),
            ...validationsOfDependents(unit, resources, facts),
          ],
          unit.user,
        ),
      ],
      operations: [{ do: "restart-unit", unit }],
    }),
    validations: (role) => (validate === undefined ? [] : [[unitValidationFile(unit, role), validate]]),
    unit: {
      enabled,
      validate: validate ?? null,
    },
  };
}

function stateOf(unit: UnitName, facts: NodeFacts): ServiceState | null {
  const { units } = facts;
  const own = units.get(unitKey(unit));
  if (own === undefined) return null;

  const all = [own, ...(own.parts ?? []).flatMap((name) => units.get(unitKey({ ...unit, name })) ?? [])];
  const crashed = all.find(hasCrashed);
  return {
    isUp: isUnitActive(own),
    isInactive: own.activeState === "inactive",
    lacksDaemon: own.type === "forking" && own.subState === "exited",
    isCrashLooping: isCrashLooping(own),
    restarts: own.restarts,
    isJob: own.type === "oneshot" && !own.remainAfterExit,
    instance: own.invocation,
    crashed: crashed === undefined ? null : { name: crashed.id, log: crashed.said },
    jobFault: findJobFault(unit, own, facts),
    log: all.flatMap(({ said }) => said),
    bootAdvice: own.unitFileState === "disabled" ? "declare it with enabled: true" : null,
  };
}
