import type { Clock } from "../../ports/clock.ts";
import { NO_FILES } from "../../ports/no-files.ts";
import type { ObservedConverter } from "../../ports/observed-converter.ts";
import type { ObservedFiles, ObservedStore } from "../../ports/observed-store.ts";
import type { Repository } from "../../ports/repository.ts";
import type { Simulator } from "../../ports/simulator.ts";
import { resolveCommit } from "../git/git-objects.ts";
import { REMOTE } from "../git/git-remote.ts";
import { CommitFiles } from "./commit-files.ts";

interface Here {
  readonly repository: Repository;
  readonly simulator: Pick<Simulator, "store">;
  readonly clock: Clock;
  readonly convert: ObservedConverter;
}

/**
 * Provides main and the observed state as last fetched, for use while the remote is unreachable. Writes are discarded,
 * so the next run checks the nodes again.
 */
export function offlinePorts(directory: string, { repository, simulator, clock, convert }: Here) {
  const files = new CommitFiles(directory, convert);
  const last = async (branch: string): Promise<ObservedFiles> => {
    const commit = await resolveCommit(directory, `refs/remotes/${REMOTE}/${branch}`);
    return commit === undefined ? NO_FILES : files.at(commit);
  };

  return {
    repository: {
      ...repository,
      async main() {
        const { mainBranch: branch } = await repository.status();
        const commit = branch === null ? undefined : await resolveCommit(directory, branch);
        return branch === null || commit === undefined ? null : { branch, commit };
      },
    } satisfies Repository,
    store(branch: string): ObservedStore {
      const store = Promise.all([last(branch), last(`${branch}-live`)]).then(([observed, live]) =>
        simulator.store(observed, live, clock),
      );
      return {
        read: async (then) => (await store).read(then),
        record: async (edit, options) => (await store).record(edit, options),
        publish: async (edit) => (await store).publish(edit),
        lock: async (request) => (await store).lock(request),
        objection: async () => (await store).objection(),
      };
    },
  };
}
