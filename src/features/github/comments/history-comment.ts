import { parseUnit, unitOfOwner } from "../../../model/unit.ts";
import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import { type CommandResult, didYouMeanHint, EXIT } from "../../../output/result.ts";
import { readBoard } from "../../board/read-board.ts";
import { releaseLines } from "../../rollouts/history/release-lines.ts";
import { readReleaseRows, releaseJson } from "../../rollouts/history/release-list.ts";
import { readRollouts } from "../../rollouts/status/rollout-view.ts";
import type { CiCommentPorts, CommentEvent } from "./comment-event.ts";
import { type CommentOutcome, joinResults, printedOutcome, refusedOutcome } from "./comment-outcome.ts";
import { pinMain, readCommentScope } from "./comment-scope.ts";
import type { CommandOfKind } from "./comment-syntax.ts";

/** Each role costs loading its releases, and a request to GitHub for each. */
const MAX_ROLES = 5;

/** Replies with the releases of the named roles, or else of those of the pull request or issue. */
export async function answerHistory(
  given: CiCommentPorts,
  event: CommentEvent,
  { units: named }: CommandOfKind<"history">,
): Promise<CommentOutcome> {
  const { main, ports } = await pinMain(given);
  const fleet = await readBoard(ports);
  if ("exitCode" in fleet) return printedOutcome("`history`:", fleet);

  const roles: readonly string[] = [...fleet.state.roles.keys()].map(unitOfOwner);
  const scope =
    named.length > 0 ? null : await readCommentScope(ports, event, main, (await readRollouts(ports)).wanted);
  const units = named.length > 0 ? named : (scope?.units.filter((unit) => roles.includes(unit)) ?? []);
  const unknown = units.find((unit) => !roles.includes(unit));
  if (unknown !== undefined) {
    const hint = didYouMeanHint(parseUnit(unknown) ? unknown : unitOfOwner(unknown), roles, "write role:NAME");
    return refusedOutcome({ code: "unknown-unit", message: `${unknown} is not a role of this fleet`, hint });
  }

  if (units.length === 0 || units.length > MAX_ROLES)
    return refusedOutcome({
      code: "unclear",
      message: `history shows 1 to ${MAX_ROLES} roles`,
      hint: "name them as role:NAME",
    });

  const results: CommandResult[] = [];
  for (const unit of units) {
    const rows = await readReleaseRows({ ...ports, forge: event.forge }, fleet, unit);
    const lines = [unit, ...(rows.length === 0 ? ["no node has got it yet"] : releaseLines(rows)), ""];
    results.push({
      exitCode: EXIT.ok,
      document: { unit, releases: rows.map(releaseJson) },
      text: () => lines.join("\n"),
    });
  }
  return printedOutcome(`The releases of ${units.map(markdownCode).join(", ")}, newest first:`, joinResults(results));
}
