import { copyCountersFromBase } from "../../../desired/edit/increment-versions.ts";
import { overlayWrites } from "../../../desired/edit/overlay.ts";
import { changedPaths } from "../../../desired/generation-fence.ts";
import { fileKind, parcelDirectory, registrationFile } from "../../../desired/layout.ts";
import { recommendCommand } from "../../../model/next-step.ts";
import { COMMENT_PAINT } from "../../../output/markdown/comment-advice.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";
import type { DesiredEditor, FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { runRegister } from "../../parcels/register.ts";
import { registrationOptions } from "../../parcels/register-flags.ts";
import { type CiCommentPorts, type CommentEvent, textCommandResult } from "./comment-event.ts";
import { type CommentOutcome, printedOutcome, refusedOutcome } from "./comment-outcome.ts";
import { pinMain } from "./comment-scope.ts";
import type { CommandOfKind } from "./comment-syntax.ts";
import { fetchWritablePullRequest, recheckBranch, refuseUnseenCommit } from "./pull-request-branch.ts";

const NOT_REGISTERED = "Nothing was registered:";

/**
 * Handles `/rollcall register`, which merges main into the pull request's branch and commits the registration of its
 * parcels there. The branch is only read as data. Either all parcels are registered, or none is.
 */
export async function registerParcels(
  ports: CiCommentPorts,
  event: CommentEvent,
  command: CommandOfKind<"register">,
): Promise<CommentOutcome> {
  const pull = await fetchWritablePullRequest(ports, event, [recommendCommand("parcel register", "ID")]);
  if ("exitCode" in pull) return printedOutcome(NOT_REGISTERED, pull);
  const { main } = await pinMain(ports);
  const mainFiles = await ports.repository.at(main.commit);
  if (`origin/${pull.baseBranch}` !== main.branch || mainFiles === undefined) {
    const message = `this pull request goes into ${pull.baseBranch}, not into the default branch`;
    return refusedOutcome({ code: "unclear", message, hint: "change its base, then comment again" });
  }
  const unseen = await refuseUnseenCommit(event, pull.headSha);
  if (unseen !== null) return printedOutcome(NOT_REGISTERED, unseen);

  const branch = { name: pull.headBranch, head: pull.headSha };
  const editorFor = (message: string) => ports.branch(branch, main, copyCountersFromBase, message);
  const read = await editorFor("").exclusively((files, freshId) => ({ writes: [], result: { files, freshId } }));
  if (read.kind === "busy") return refusedOutcome({ code: "busy", message: read.message, hint: read.hint });
  const proposed = newParcelsOf(read.result.files, mainFiles);
  const ids = command.parcels.length > 0 ? command.parcels : proposed;
  const other = ids.find((id) => !proposed.includes(id));
  if (ids.length === 0 || other !== undefined)
    return refusedOutcome({
      code: "unknown-parcel",
      message: `this pull request adds no parcel${other === undefined ? "" : ` ${other}`}`,
      hint: proposed.length > 0 ? `it adds ${proposed.join(", ")}` : "add parcels/ID/parcel.yaml to its branch",
    });

  const staged = new StagedEdits(read.result.files, read.result.freshId);
  const speaker = {
    by: event.author,
    at: ports.clock
      .now()
      .toISOString()
      .replace(/\.\d+Z$/, "Z"),
  };
  const flags = { allowed: command.allowed, reason: command.reason ?? "" };
  const results: CommandResult[] = [];
  for (const id of ids) {
    const result = await runRegister({ ...ports, editor: staged }, registrationOptions(id, flags, speaker));
    if (result.exitCode !== EXIT.ok) return printedOutcome(NOT_REGISTERED, result);
    results.push(result);
  }
  const message = `chore: register ${ids.join(", ")}\n\nRequested by ${event.author} in #${event.number}.\n`;
  await editorFor(message).exclusively(() => ({ writes: staged.writes(), result: null }));
  const text = results.map((result) => result.text(COMMENT_PAINT)).join("");
  const document = { ok: true, parcels: results.map((result) => result.document) };
  return {
    ...printedOutcome("The registration is committed to this branch:", textCommandResult(EXIT.ok, document, text)),
    after: await recheckBranch(ports, event, pull.headBranch),
  };
}

/** Lists the parcels that differ from main and are not registered there. */
function newParcelsOf(files: DesiredFiles, main: DesiredFiles): readonly string[] {
  return files.paths.flatMap((path) => {
    const file = fileKind(path);
    if (file.kind !== "parcel" || main.read(registrationFile(file.name)) !== undefined) return [];
    return changedPaths(main, files, parcelDirectory(file.name)).length > 0 ? [file.name] : [];
  });
}

/** Collects several edits in memory, so that they become one commit. */
class StagedEdits implements DesiredEditor {
  readonly #files: DesiredFiles;
  readonly #freshId: string;
  readonly #writes = new Map<string, FileWrite>();

  constructor(files: DesiredFiles, freshId: string) {
    this.#files = files;
    this.#freshId = freshId;
  }

  exclusively: DesiredEditor["exclusively"] = async (edit) => {
    const { writes, result } = edit(overlayWrites(this.#files, this.writes()), this.#freshId);
    for (const write of writes) this.#writes.set(write.path, write);
    return { kind: "done", result };
  };

  writes(): readonly FileWrite[] {
    return [...this.#writes.values()];
  }
}
