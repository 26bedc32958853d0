import { FLEET_FILE } from "../../../desired/layout.ts";
import { baseName } from "../../../kit/paths.ts";
import { recommendCommand } from "../../../model/next-step.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import type { DesiredEditor } from "../../../ports/desired-editor.ts";
import type { Repository } from "../../../ports/repository.ts";
import { MAIN_FILES } from "../../../resources/compose/project/read-stack.ts";
import { ASSISTANT_NOTES, ASSISTANT_NOTES_FILE } from "./assistant-notes.ts";
import { newFleetFiles } from "./new-fleet.ts";
import { renderInit } from "./render-init.ts";

interface NewRepository {
  readonly editor: DesiredEditor;
  readonly repository: Pick<Repository, "remote">;
  /** The directory as the user typed it, or `.` for the current one. */
  readonly directory: string;
  /** The existing fleet repository that contains the directory, or null if there is none. */
  readonly around: string | null;
  /** The public key of the SSH certificate authority, or null if none is used. */
  readonly authority: string | null;
  /** Whether to start from the example fleet. */
  readonly example: boolean;
  /** Whether a file exists. The editor sees only those that belong to a fleet. */
  readonly exists: (path: string) => boolean;
}

/** Runs `init`, which creates a valid fleet repository without overwriting existing files. */
export async function runInit(options: NewRepository): Promise<CommandResult> {
  const { editor, repository, directory, around, authority, example, exists } = options;
  if (around !== null) return alreadyAFleet(`${directory} is in the fleet repository ${around}`);
  const home = await repository.remote();
  const answer = await editor.exclusively((files, freshId) => {
    // The files lack links and ignored paths, and the disk may have a manifest under another extension.
    const isTaken = (path: string): boolean => exists(path) || files.read(path) !== undefined;
    if (isTaken(FLEET_FILE)) return { writes: [], result: null };

    const writes = [
      ...newFleetFiles(freshId, home, authority, example).filter(({ path }) => !isTaken(path)),
      ...(exists(ASSISTANT_NOTES_FILE) ? [] : [{ path: ASSISTANT_NOTES_FILE, text: ASSISTANT_NOTES }]),
    ];
    return {
      writes,
      result: { created: writes.map(({ path }) => path), tracked: files.repository?.listTracked() ?? [] },
    };
  });
  if (answer.kind === "busy")
    return refused({ code: "busy", message: answer.message, hint: answer.hint }, EXIT.refused);
  if (answer.result === null)
    return alreadyAFleet(`${directory === "." ? "this directory" : directory} is a fleet repository already`);

  const { created, tracked } = answer.result;
  const existing = {
    ownPaths: [...new Set([...created.map((path) => path.replace(/\/.*/, "")), ...[".gitattributes"].filter(exists)])],
    hasRemote: home !== null,
    hasStacks: tracked.some((path) => MAIN_FILES.includes(baseName(path))),
  };
  return {
    exitCode: EXIT.ok,
    document: { ok: true, folder: directory, created },
    text: (paint) => renderInit(directory, created, example, paint, tracked.length === 0 ? null : existing),
  };
}

function alreadyAFleet(message: string): CommandResult {
  const hint = [{ ...recommendCommand("fleet identity", "--new"), before: "to make a copy a fleet of its own: " }];
  return refused({ code: "already-a-fleet", message, hint }, EXIT.failed);
}
