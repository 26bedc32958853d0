import { unitOfOwner } from "../unit.ts";
import type { DrainFailure } from "./failure-cause.ts";

export const ENGINE_RESTARTED = "Docker was stopped or restarted during the change";
export const HAS_OPENED = "its stack has opened, and may have taken writes";

export function describeDrainFailure({ direction, role, host }: DrainFailure, cause: string): string {
  return `drain.${direction} of ${unitOfOwner(role)} failed on ${host}: ${cause}`;
}

export function describeUnitConflict(unit: string, resource: string): string {
  return `conflicts-with ${unit}: ${resource}`;
}

export function describeRebootRefusal(code: string, cause: string): string {
  return `the reboot failed: ${code}${cause === "" ? "" : `: ${cause}`}`;
}
