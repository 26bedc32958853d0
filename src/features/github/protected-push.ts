import { formatCommand } from "../../model/next-step.ts";
import { unitId } from "../../model/unit.ts";
import { parseCommentCommand } from "./comments/comment-command.ts";

/** A command line, as it was typed. */
export interface TypedCommand {
  /** The names of the command and its parents, such as `["rollout", "pause"]`. */
  readonly path: readonly string[];
  readonly operands: readonly string[];
  /** The values of each option that was given, by its name without dashes. A switch has none. */
  readonly options: ReadonlyMap<string, readonly string[]>;
}

const ADMINISTRATORS = `an administrator can run it after ${formatCommand("github setup", "--admin-push", "--apply")}`;

/** Returns the next step for someone whose push of observed state a ruleset has refused. */
export function protectedPushHint(command: TypedCommand): string {
  const name = command.path.join(" ");
  if (command.path[0] === "ci")
    return `the job must push with the deploy key in ROLLCALL_PUSH_KEY; run ${formatCommand("github setup", "--apply")}`;
  if (name === "observed compact")
    return `as an administrator, disable the ruleset "rollcall: history of …" under Settings → Rules, compact, and run ${formatCommand("github setup", "--admin-push", "--apply")}`;
  const comment = equivalentComment(command);
  if (comment === null) return `no comment does the same; ${ADMINISTRATORS}`;
  return `comment on any issue or pull request instead: ${comment}`;
}

/** Returns the comment that does exactly the same, or null. The parser of comments decides which ones exist. */
function equivalentComment({ path, operands, options }: TypedCommand): string | null {
  const units = [...(options.get("role") ?? []).map((role) => unitId("role", role)), ...(options.get("unit") ?? [])];
  // A comment is recorded under its author's name.
  const flags = [...options].filter(([name]) => !["role", "unit", "by"].includes(name));

  const words = [
    ...(path[0] === "rollout" ? path.slice(1) : path),
    ...units,
    ...operands,
    ...flags.flatMap(([name, values]) => [`--${name}`, ...(name === "reason" ? values.map(quoteReason) : values)]),
  ];
  const comment = `/rollcall ${words.join(" ")}`;
  return [comment, `${comment} --reason "…"`].find((text) => parseCommentCommand(text)?.kind !== "unclear") ?? null;
}

function quoteReason(reason: string): string {
  return `"${reason.replace(/\s+/g, " ").replace(/["\\]/g, "\\$&")}"`;
}
