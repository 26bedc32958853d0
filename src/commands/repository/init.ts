import { newFleetFiles } from "../../desired/edit/new-fleet.ts";
import { FLEET_FILE } from "../../desired/layout.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import type { Repository } from "../../ports/repository.ts";
import { renderInit } from "../../render/repository/init.ts";
import { type CommandResult, EXIT, refused } from "../result.ts";

interface NewRepository {
  readonly editor: DesiredEditor;
  readonly repository: Pick<Repository, "remote">;
  /** As the caller would type it; `.` for the current one. */
  readonly directory: string;
  /** The fleet repository that the folder lies in; null: none. */
  readonly around: string | null;
  /** Public key of who signs SSH certificates; null: nobody. */
  readonly authority: string | null;
  /** Whether to start from the example fleet. */
  readonly example: boolean;
}

/** `init [DIR]`: a fleet repository that is valid, with what to do next. Files that are there stay as they are. */
export async function runInit(options: NewRepository): Promise<CommandResult> {
  const { editor, repository, directory, around, authority, example } = options;
  if (around !== null) return alreadyAFleet(`${directory} is in the fleet repository ${around}`);
  const home = await repository.remote();
  const answer = await editor.exclusively((files, freshId) => {
    if (files.read(FLEET_FILE) !== undefined) return { writes: [], result: null };
    const writes = newFleetFiles(freshId, home, authority, example).filter(
      ({ path }) => files.read(path) === undefined,
    );
    return { writes, result: writes.map(({ path }) => path) };
  });
  if (answer.kind === "busy")
    return refused({ code: "busy", message: answer.message, hint: answer.hint }, EXIT.refused);
  const created = answer.result;
  if (created === null)
    return alreadyAFleet(`${directory === "." ? "this directory" : directory} is a fleet repository already`);
  return {
    exitCode: EXIT.ok,
    document: { ok: true, folder: directory, created },
    text: (paint) => renderInit(directory, created, example, paint),
  };
}

function alreadyAFleet(message: string): CommandResult {
  const hint = "to make a copy a fleet of its own: rollcall fleet identity --new";
  return refused({ code: "already-a-fleet", message, hint }, EXIT.failed);
}
