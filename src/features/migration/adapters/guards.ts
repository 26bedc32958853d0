import { readFileSync } from "node:fs";
import { CommitFiles } from "../../../adapters/observed/commit-files.ts";
import { FLEET_FILE } from "../../../desired/layout.ts";
import { RefusedError } from "../../../kit/expected-error.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { ObservedCompaction } from "../../../ports/observed-compaction.ts";
import type { ObservedFiles, ObservedStore, ObservedWrites } from "../../../ports/observed-store.ts";
import type { Repository } from "../../../ports/repository.ts";
import { isLegacyState, MIGRATION_RECORD } from "../first-layout/legacy-format.ts";

// Every command passes through these wrappers, so they load the converters only for a fleet that needs them.

/** A function that computes writes to observed state from its current files. */
type Edit = (files: ObservedFiles) => ObservedWrites;

/** Wraps a repository so that commits from before the migration are converted when they are read. */
export function withConvertedCommits(repository: Repository, directory: string): Repository {
  return {
    ...repository,
    async at(ref) {
      const files = await repository.at(ref);
      const fleetFile = files === undefined ? null : migratedFleetFile(directory);
      if (files === undefined || fleetFile === null) return files;
      return (await import("../first-layout/history.ts")).convertedCommit(files, fleetFile);
    },
  };
}

/** Wraps a store so that it refuses unmigrated observed state and converts historical state in memory. */
export function withMigrationGuard<Store extends ObservedStore & Partial<ObservedCompaction>>(
  store: Store,
  repository: Repository,
  directory: string,
): Store {
  const check = (files: ObservedFiles): void => {
    refuseLegacy(files);
    if (files.paths.includes(MIGRATION_RECORD) && migratedFleetFile(directory) === null)
      throw migrationNeeded(
        "the observed state is migrated, but these files are not",
        `pull the commit of the migration, or run: ${formatCommand("migrate")}`,
      );
  };

  const checked =
    (edit: Edit): Edit =>
    (files) => {
      check(files);
      return edit(files);
    };

  const { reroot } = store;
  const guarded: Partial<ObservedStore & ObservedCompaction> = {
    async read(then) {
      const answer = await store.read(then);
      if (then !== undefined && isLegacyState(answer.observed) && migratedFleetFile(directory) !== null)
        return {
          ...answer,
          observed: await (await import("../first-layout/history.ts")).convertPastState(
            answer.observed,
            repository,
            then,
          ),
        };

      check(answer.observed);
      check(answer.live);

      // The first release signed nothing. If main lists a signing key, its state is ignored, and a run would replace it.
      const unsigned = answer.observed.commit === null ? answer.observed.foreign?.[0] : undefined;
      if (unsigned !== undefined) refuseLegacy(await new CommitFiles(directory).at(unsigned.commit));
      return answer;
    },
    record: (edit, options) => store.record(checked(edit), options),
    publish: (edit, ending) => store.publish(checked(edit), ending),
    ...(reroot !== undefined && { reroot: (edit, options) => reroot(checked(edit), options) }),
  };
  return { ...store, ...guarded };
}

function refuseLegacy(files: ObservedFiles): void {
  if (isLegacyState(files))
    throw migrationNeeded("the observed state was written by the early 0.1.0 of rollcall", formatCommand("migrate"));
}

function migrationNeeded(message: string, hint: string): RefusedError {
  return new RefusedError({ code: "migration-needed", message, hint });
}

/** Returns the text of the working tree's fleet.yaml if it has the `migrated` key, and null otherwise. */
function migratedFleetFile(directory: string): string | null {
  try {
    const text = readFileSync(`${directory}/${FLEET_FILE}`, "utf8");
    return /^["']?migrated["']?:/m.test(text) ? text : null;
  } catch {
    // Validation reports a missing or unreadable fleet.yaml.
    return null;
  }
}
