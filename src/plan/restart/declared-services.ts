import type { UnitName } from "../../model/node/node-query.ts";
import { resourceType } from "../../resources/index.ts";
import type { ApplicableUnit } from "../../units/contract.ts";

/** A systemd unit that a role keeps running. */
export interface StartedUnit {
  /** The id of the resource that declares it. */
  readonly id: string;
  readonly unit: UnitName;
  /** The command that must pass before a restart, or null if there is none. */
  readonly validate: string | null;
}

/** Returns the units that a role declares as started, in declared order. */
export function startedUnits({ resources }: ApplicableUnit): readonly StartedUnit[] {
  return resources.flatMap(({ spec }) => {
    const started = resourceType(spec.type).startedUnit?.(spec) ?? null;
    return started === null ? [] : { ...started, id: spec.id };
  });
}

/** Returns the units that a restart of the role restarts. Mounts, sockets and timers run no code of the role. */
export function declaredServices(role: ApplicableUnit): readonly StartedUnit[] {
  return startedUnits(role).filter(({ unit }) => /\.(service|target)$/.test(unit.name));
}
