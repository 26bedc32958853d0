import { abbreviateList } from "../../../kit/text.ts";
import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { findKeptEdit, type KeepPorts, type KeepTarget, writeKeptEdit } from "../../keep/keep.ts";
import { repositoryAtCommit } from "../../plans/recomputed-plan.ts";
import { AUDIT_ISSUE_MARKER, keepOfferLine } from "../audit/audit-issue.ts";
import { AUDIT_ISSUE } from "../issue-sync.ts";
import { type CommentOutcome, printedOutcome } from "./comment-outcome.ts";
import { pinMain } from "./comment-scope.ts";
import { prepareChange, type RequestedChange } from "./prepare-change.ts";

export type KeepCommentPorts = KeepPorts & Pick<Ports, "branch" | "run" | "clock" | "forge" | "forgeProblem">;

/** `/rollcall keep` prepares the change that adopts a manual edit. It runs in the job that has the SSH key. */
export async function prepareKeep(
  ports: KeepCommentPorts,
  { node, item }: Pick<KeepTarget, "node" | "item">,
  request: Pick<RequestedChange, "author" | "origin">,
): Promise<CommentOutcome> {
  const { main } = await pinMain(ports);
  const onMain = { ...ports, repository: repositoryAtCommit(ports.repository, main.commit) };
  const kept = await findKeptEdit(onMain, { node, item, admit: shownByAudit(ports) });
  if ("exitCode" in kept) return printedOutcome("No change was prepared:", kept);

  const notes = [
    `This change comes from ${markdownCode(kept.node)}: the ${kept.properties.join(", ")} of ${markdownCode(kept.item)}. Review it as untrusted input.`,
    kept.others.length === 0
      ? "No other node gets it."
      : `These nodes will get it too: ${markdownCode(abbreviateList(kept.others, 20))}.`,
  ];
  const change = { name: `keep-${kept.node}`, title: `${kept.node}: keep the edit of ${kept.item}`, notes, ...request };
  return prepareChange(ports, main, change, (editor) => writeKeptEdit(editor, kept, null));
}

/**
 * Admits only what the audit's issue shows. The comment's author cannot see the node, so anything written there since
 * would be pushed without anyone having chosen it.
 */
function shownByAudit({ forge, forgeProblem }: KeepCommentPorts): NonNullable<KeepTarget["admit"]> {
  return async (item, change) => {
    if (forge === null) return { code: "no-forge", message: forgeProblem, hint: "set it, and comment again" };

    const issues = await forge.findIssues({ label: AUDIT_ISSUE.label.name, mark: AUDIT_ISSUE_MARKER, state: "open" });
    if (issues.kind === "failed") return issues;

    const line = keepOfferLine(item.host, item, change);
    if (issues.value.some(({ body }) => body.split(/\r?\n/).includes(line))) return null;

    return {
      code: "keep-not-audited",
      message: `the current change on ${item.host} is not one that the audit issue offers to keep`,
      hint: "if it changed after the audit, comment /rollcall audit and read the issue again; files with secrets or trust are never offered",
    };
  };
}
