import { desiredEditor } from "../adapters/files/desired-editor.ts";
import { gitCommitLog } from "../adapters/git/commit-log.ts";
import { gitRepository } from "../adapters/git/git-repository.ts";
import { FILE_CONVERTER } from "../features/migration/fleet-files/converter.ts";
import { CounterHistory } from "../workspace/counter-history.ts";
import type { Ports } from "../workspace/ports.ts";

/** Opens the fleet's files for reading and editing, with the counters that their history gives them. */
export function openFleetRepository(directory: string): Pick<Ports, "repository" | "editor"> {
  const counters = new CounterHistory(gitRepository(directory, FILE_CONVERTER), gitCommitLog(directory));
  return {
    repository: counters.repository(),
    editor: desiredEditor(directory, {
      converter: FILE_CONVERTER,
      addCounters: (files) => counters.addToWorkingTree(files),
    }),
  };
}
