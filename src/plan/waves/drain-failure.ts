import { unitOfOwner } from "../../model/unit.ts";

// A failed drain command is logged with the outcome `failed`, so only its message tells it from a failed change.

export interface DrainFailure {
  readonly direction: "out" | "in";
  readonly role: string;
  /** The node that ran the command. */
  readonly host: string;
}

export function describeDrainFailure({ direction, role, host }: DrainFailure, cause: string): string {
  return `drain.${direction} of ${unitOfOwner(role)} failed on ${host}: ${cause}`;
}

/** Returns the failure that a message from {@link describeDrainFailure} describes, or null for any other message. */
export function readDrainFailure(message: string): DrainFailure | null {
  const [, direction, role, host] = /^drain\.(out|in) of role:(\S+) failed on ([^\s:]+): /.exec(message) ?? [];
  return role === undefined || host === undefined ? null : { direction: direction === "in" ? "in" : "out", role, host };
}

export function correctDrainStep({ direction, role }: Pick<DrainFailure, "direction" | "role">): string {
  return `correct drain.${direction} of ${unitOfOwner(role)} or the load balancer`;
}
