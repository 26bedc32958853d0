import type { DesiredState } from "../../desired/desired-state.ts";
import {
  addUnitStatementEdit,
  adoptNode,
  claimUnit,
  forgetAdoption,
  markDown,
  markUp,
  type Speaker,
  type UnitStatement,
  withdrawStatement,
} from "../../desired/edit/node-statements.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import type { Repository } from "../../ports/repository.ts";
import { declarationOf } from "../../units/index.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../result.ts";
import { runEdit } from "./edit-result.ts";

export interface UnitStatementFlags {
  readonly generation: number | null;
  /** Of a decline. */
  readonly reason?: string;
  /** Of a claim. */
  readonly note?: string;
  /** Takes back what was said. */
  readonly remove: boolean;
}

interface UnitStatementEdit extends UnitStatementFlags, Speaker {
  readonly name: string;
  readonly unit: string;
}

/** `node decline NODE UNIT --reason …`, `node claim NODE UNIT --note …`; `--remove` takes it back (DESIGN §3, §5). */
export async function runUnitStatement(
  { editor, repository }: { readonly editor: DesiredEditor; readonly repository: Pick<Repository, "main" | "at"> },
  kind: UnitStatement["kind"],
  { name, unit, reason = "", note = "", by, at, generation, remove }: UnitStatementEdit,
): Promise<CommandResult> {
  const guard = { generation };
  if (remove) return runEdit(editor, guard, withdrawStatement(name, kind, unit));
  if ((kind === "decline" ? reason : note).trim() === "") return refused(WORDS_MISSING[kind], EXIT.usage);
  if (kind === "decline")
    return runEdit(editor, guard, addUnitStatementEdit(name, { kind, unit, reason: reason.trim(), by, at }));
  // A claim is about what is merged, whatever a branch makes of it. Without a main branch the working tree is all there is.
  const main = await repository.main();
  const merged = main === null ? undefined : await repository.at(main.commit);
  return runEdit(editor, guard, claimUnit(name, { unit, note: note.trim(), by, at }, digestOf, merged));
}

const digestOf = (unit: string, state: DesiredState) => declarationOf(unit, state)?.digest;

interface DownEdit extends Speaker {
  readonly name: string;
  readonly reason: string;
  readonly recheck: string;
  readonly generation: number | null;
}

/** `node down NODE --reason … [--recheck reachable|tcp:PORT|URL]`: said again, it counts from now. */
export async function runNodeDown(editor: DesiredEditor, edit: DownEdit): Promise<CommandResult> {
  const { name, by, at, generation } = edit;
  const [reason, recheck] = [edit.reason.trim(), edit.recheck.trim()];
  if (reason === "") return refused(DOWN_REASON, EXIT.usage);
  return runEdit(editor, { generation }, markDown(name, { reason, recheck, by, at }));
}

/** `node up NODE`: the verdict goes; nothing to change when there is none. */
export async function runNodeUp(
  editor: DesiredEditor,
  { name, generation }: { readonly name: string; readonly generation: number | null },
): Promise<CommandResult> {
  return runEdit(editor, { generation }, markUp(name));
}

interface AdoptEdit extends Speaker {
  readonly name: string;
  readonly reason: string;
  readonly generation: number | null;
  /** Takes the line away, which has no effect any more once it was carried out. */
  readonly remove: boolean;
}

/** `node adopt NODE --reason …`: the next run takes the node over from the fleet that it obeys (DESIGN §3.7). */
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
} as const satisfies Record<UnitStatement["kind"], Refusal>;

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
