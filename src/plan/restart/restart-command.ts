import { formatCommand, REASON_FLAG } from "../../model/next-step.ts";
import { unitOfOwner } from "../../model/unit.ts";

interface TypedRequest {
  /** The role to restart, or null for a reboot. */
  readonly role: string | null;
  readonly named: readonly string[];
  readonly services: readonly string[];
  readonly comment: string | null;
}

/** Returns the request as it is typed: as a comment if it came from one, and otherwise for the command line. */
export function restartCommand({ role, named, services, comment }: TypedRequest): string {
  const words = [...named, ...services.flatMap((name) => ["--service", name])];
  const command =
    role === null ? formatCommand("reboot", ...words) : formatCommand("restart", unitOfOwner(role), ...words);
  return comment === null ? command : `/${command} ${REASON_FLAG}`;
}
