import type { Authorship } from "../../desired/edit/node-statements.ts";
import { type DraftKind, newParcel, withdrawParcel } from "../../desired/edit/parcel-edits.ts";
import { formatCommand } from "../../model/next-step.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import { editCommandResult, runEdit } from "../../workspace/edit-result.ts";
import type { ForeignManifest } from "./convert-manifest.ts";
import { convertManifest } from "./convert-manifest.ts";

interface ParcelEdit {
  readonly id: string;
  readonly generation: number | null;
}

/** Runs `parcel new`, which writes a valid draft parcel with comments that explain each key. */
export async function runParcelNew(
  editor: DesiredEditor,
  { id, generation, draft }: ParcelEdit & { readonly draft: DraftKind },
): Promise<CommandResult> {
  const next = [`${formatCommand("parcel register", id)}   # once its parcel.yaml says what you mean`];
  return runEdit(editor, { generation }, newParcel(id, draft), (outcome) => editCommandResult(outcome, next));
}

/** Runs `parcel new --from`. Nothing is written unless the manifest and all its templates can be converted. */
export async function runParcelConvert(
  editor: DesiredEditor,
  manifest: ForeignManifest,
  {
    generation,
    ...wanted
  }: { readonly id: string | null; readonly profile: string | null; readonly generation: number | null },
): Promise<CommandResult> {
  const { id, writes, diagnostics } = convertManifest(manifest, wanted);
  if (diagnostics.length > 0) return runEdit(editor, { generation }, () => ({ diagnostics }));
  return runParcelNew(editor, { id, generation, draft: { kind: "converted", writes } });
}

/** Runs `parcel withdraw`, which records the withdrawal because a registered parcel's directory cannot be deleted. */
export async function runParcelWithdraw(
  editor: DesiredEditor,
  { id, generation, reason, by, at }: ParcelEdit & Authorship & { readonly reason: string },
): Promise<CommandResult> {
  if (reason.trim() === "") {
    const hint = 'explain why the parcel is withdrawn: --reason "replaced by 2026-12-timeout-60"';
    return refused({ code: "reason-missing", message: "--reason is empty", hint }, EXIT.usage);
  }
  return runEdit(editor, { generation }, withdrawParcel(id, { reason: reason.trim(), by, at }));
}
