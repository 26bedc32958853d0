import { ExpectedError } from "../../../kit/expected-error.ts";
import { formatCommand } from "../../../model/next-step.ts";
import { markdownCode } from "../../../output/markdown/markdown-text.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";
import type { DesiredEditor } from "../../../ports/desired-editor.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { textCommandResult } from "./comment-event.ts";
import { type CommentOutcome, printedOutcome } from "./comment-outcome.ts";
import type { MainTip } from "./comment-scope.ts";
import { deployKeyNote } from "./pull-request-branch.ts";

/** A change that a comment asks for. */
export interface RequestedChange {
  /** The words that name the branch, such as `down-web-01`. */
  readonly name: string;
  /** The subject of the commit, and the title of the pull request. */
  readonly title: string;
  /** Paragraphs of trusted Markdown for the reply, the commit and the pull request. */
  readonly notes: readonly string[];
  /** Those of the notes that matter even if nothing has to change. */
  readonly remarks?: readonly string[];
  /** Set for the revert that follows a rollback, which has already changed the nodes. */
  readonly followsRollback?: boolean;
  readonly author: string;
  /** The issue or pull request and the comment that asked, or null for a workflow that was started by hand. */
  readonly origin: { readonly number: number; readonly comment: number } | null;
}

const PUSH_HINT = `the job needs the permission contents: write, or the secret ROLLCALL_PUSH_KEY in its checkout, and rules must allow branches named rollcall/…; ${formatCommand("workflows", "--write")} updates older workflows`;

/**
 * Commits an edit to a new branch from main, and replies with a link that opens its pull request. A person opens it,
 * because a pull request from the job's token would start no checks.
 */
export async function prepareChange(
  ports: Pick<Ports, "branch" | "run" | "clock"> & { readonly repository: Pick<Ports["repository"], "origin"> },
  main: MainTip,
  { name, title, notes, remarks = [], followsRollback = false, author, origin }: RequestedChange,
  edit: (editor: DesiredEditor) => Promise<CommandResult>,
): Promise<CommentOutcome> {
  const branch = `rollcall/${name.replace(/[^\w]+/g, "-").slice(0, 60)}-${origin?.comment ?? ports.clock.now().getTime()}`;
  const body = [...notes, `Requested by ${author}${origin === null ? "" : ` in #${origin.number}`}.`].join("\n\n");
  const editor = ports.branch({ name: branch, head: main.commit }, null, () => [], `${title}\n\n${body}\n`);
  const edited = await edit({ exclusively: (work) => editor.exclusively(work).catch(explainFailedPush) });
  if (edited.exitCode !== EXIT.ok) return printedOutcome("No change was prepared:", edited);

  const { changed = [] } = edited.document as { readonly changed?: readonly string[] };
  if (changed.length === 0) {
    const result = textCommandResult(EXIT.ok, { ok: true, changed, branch: null }, "main needs no change");
    return {
      headline: "The main branch already says this, so no change was prepared.",
      output: null,
      after: remarks,
      result,
    };
  }

  const base = main.branch.replace(/^origin\//, "");
  const url = ports.run.pages === null ? null : pullRequestUrl(ports.run.pages, `${base}...${branch}`, title, body);
  const usesKey = (await ports.repository.origin?.())?.usesSsh === true;
  const open = url === null ? "Open a pull request from it" : `**[Open the pull request](${url})**`;

  return {
    headline: followsRollback
      ? `The branch ${markdownCode(branch)} has the revert. ${open}.`
      : `The branch ${markdownCode(branch)} has the change. ${open}. No node changes before it is merged.`,
    output: changed.join("\n"),
    after: usesKey ? [...notes, deployKeyNote("let them open the pull request, and approve it yourself")] : notes,
    result: textCommandResult(EXIT.ok, { ok: true, changed, branch, url }, `pushed ${branch}`),
  };
}

function explainFailedPush(error: unknown): never {
  if (!(error instanceof ExpectedError)) throw error;
  throw new ExpectedError(error.message, { code: error.code, hint: `${error.hint}; ${PUSH_HINT}` });
}

/** GitHub rejects very long URLs, and the commit has the whole text anyway. */
const MAX_BODY = 1500;

function pullRequestUrl(repository: string, range: string, title: string, body: string): string {
  const query = new URLSearchParams({ quick_pull: "1", title, body: body.slice(0, MAX_BODY) });
  return `${repository}/compare/${range.split("/").map(encodeURIComponent).join("/")}?${query}`;
}
