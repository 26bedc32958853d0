import { formatCommand, REASON_FLAG } from "../../model/next-step.ts";
import type { ActionName } from "../../model/operator-action.ts";
import { unitOfOwner } from "../../model/unit.ts";
import type { LoggedRequest } from "./action-logs.ts";

/** The fields of a logged request that belong to single actions. */
export type ActionArguments = Pick<LoggedRequest, "services" | "words">;

/** Returns the role, the nodes and the arguments as they are typed. A request continues an unfinished one that has the same words. */
export function requestWords(
  role: string | null,
  { nodes, services = [], words }: ActionArguments & Pick<LoggedRequest, "nodes">,
): string[] {
  return (
    words ?? [
      ...(role === null ? [] : [unitOfOwner(role)]),
      ...nodes,
      ...services.flatMap((name) => ["--service", name]),
    ]
  );
}

/** Each name is spelled out, so that the architecture test can try the command. */
const COMMANDS: Readonly<Record<ActionName, (words: readonly string[]) => string>> = {
  restart: (words) => formatCommand("restart", ...words),
  reboot: (words) => formatCommand("reboot", ...words),
  backup: (words) => formatCommand("backup", ...words),
  drill: ([unit = "", ...words]) => formatCommand("backup", unit, ...words, "--drill"),
  restore: ([first = "", ...words]) => formatCommand("restore", first, ...words, "--reason", "…"),
};

/** Returns the request as it is typed: as a comment if it came from one, and otherwise for the command line. */
export function actionCommand(
  name: ActionName,
  role: string | null,
  request: ActionArguments & Pick<LoggedRequest, "nodes" | "comment">,
): string {
  const command = COMMANDS[name](requestWords(role, request));
  return request.comment === null ? command : `/${command} ${REASON_FLAG}`;
}
