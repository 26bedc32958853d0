import type { DesiredState } from "../../../desired/desired-state.ts";
import {
  type Authorship,
  addClaimOrDecline,
  adoptNode,
  type ClaimOrDecline,
  claimUnit,
  forgetAdoption,
  markNodeDown,
  markNodeUp,
  withdrawStatement,
} from "../../../desired/edit/node-statements.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import type { DesiredEditor } from "../../../ports/desired-editor.ts";
import type { Repository } from "../../../ports/repository.ts";
import { declarationOf } from "../../../units/index.ts";
import { runEdit } from "../../../workspace/edit-result.ts";

export interface UnitStatementFlags {
  readonly generation: number | null;
  /** The reason for declining the unit. */
  readonly reason?: string;
  /** The note that explains a claim. */
  readonly note?: string;
  /** True to remove the decline or claim instead of adding it. */
  readonly remove: boolean;
}

interface UnitStatementEdit extends UnitStatementFlags, Authorship {
  readonly name: string;
  readonly unit: string;
}

/** Runs `node decline` or `node claim`, which records or removes a statement about one unit on a node. */
export async function runUnitStatement(
  { editor, repository }: { readonly editor: DesiredEditor; readonly repository: Pick<Repository, "main" | "at"> },
  kind: ClaimOrDecline["kind"],
  { name, unit, reason = "", note = "", by, at, generation, remove }: UnitStatementEdit,
): Promise<CommandResult> {
  const guard = { generation };
  if (remove) return runEdit(editor, guard, withdrawStatement(name, kind, unit));
  if ((kind === "decline" ? reason : note).trim() === "") return refused(WORDS_MISSING[kind], EXIT.usage);
  if (kind === "decline")
    return runEdit(editor, guard, addClaimOrDecline(name, { kind, unit, reason: reason.trim(), by, at }));
  // A claim refers to the unit's version on main. The working tree is used only if there is no main branch.
  const main = await repository.main();
  const merged = main === null ? undefined : await repository.at(main.commit);
  return runEdit(editor, guard, claimUnit(name, { unit, note: note.trim(), by, at }, digestOf, merged));
}

const digestOf = (unit: string, state: DesiredState) => declarationOf(unit, state)?.digest;

interface DownEdit extends Pick<Authorship, "by"> {
  readonly now: Date;
  readonly name: string;
  readonly reason: string;
  readonly recheck: string;
  readonly generation: number | null;
}

/** Runs `node down`, which marks a node as down. Repeating it resets the timestamp. */
export async function runNodeDown(editor: DesiredEditor, edit: DownEdit): Promise<CommandResult> {
  const { name, by, now, generation } = edit;
  // The mark keeps its milliseconds, or an earlier answer in the same second would count as the node's recovery.
  const at = now.toISOString().replace(".000Z", "Z");
  const reason = edit.reason.trim();
  const recheck = edit.recheck.trim();
  if (reason === "") return refused(DOWN_REASON, EXIT.usage);
  return runEdit(editor, { generation }, markNodeDown(name, { reason, recheck, by, at }));
}

/** Runs `node up`, which removes the node's down mark if it has one. */
export async function runNodeUp(
  editor: DesiredEditor,
  { name, generation }: { readonly name: string; readonly generation: number | null },
): Promise<CommandResult> {
  return runEdit(editor, { generation }, markNodeUp(name));
}

interface AdoptEdit extends Authorship {
  readonly name: string;
  readonly reason: string;
  readonly generation: number | null;
  /** True to remove the adoption request, which has no further effect once a run has applied it. */
  readonly remove: boolean;
}

/** Runs `node adopt`, which lets the next run take the node over from another fleet. */
export async function runNodeAdopt(editor: DesiredEditor, edit: AdoptEdit): Promise<CommandResult> {
  const { name, by, at, generation, remove } = edit;
  const guard = { generation };
  if (remove) return runEdit(editor, guard, forgetAdoption(name));
  const reason = edit.reason.trim();
  if (reason === "") return refused(ADOPT_REASON, EXIT.usage);
  return runEdit(editor, guard, adoptNode(name, { reason, by, at }));
}

const WORDS_MISSING = {
  decline: {
    code: "reason-missing",
    message: "a decline needs --reason",
    hint: 'give a reason: --reason "no desktop session"',
  },
  claim: {
    code: "note-missing",
    message: "a claim needs --note",
    hint: 'say what was done and how it was checked: --note "moved by hand"',
  },
} as const satisfies Record<ClaimOrDecline["kind"], Refusal>;

const DOWN_REASON: Refusal = {
  code: "reason-missing",
  message: "--reason is empty",
  hint: 'give a reason: --reason "psu dead"',
};

const ADOPT_REASON: Refusal = {
  code: "reason-missing",
  message: "taking a node over needs --reason",
  hint: 'give a reason: --reason "moved here from the old repository"',
};
