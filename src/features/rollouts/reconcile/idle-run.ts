import type { RunContext } from "../../../engine/node/run-context.ts";
import type { HeldLock, ObservedFiles, ObservedStore, ObservedWrites } from "../../../ports/observed-store.ts";
import { NO_PROGRESS } from "../../../ports/progress.ts";
import type { Transport } from "../../../ports/transport.ts";

/** The ports for a trial run without the fleet lock. Any attempt to write state or contact a node aborts the trial. */
export interface IdleRunPorts {
  readonly store: ObservedStore;
  readonly run: RunContext & { readonly lock: HeldLock };
  /** Aborts the trial run, so that a real run takes over. */
  somethingIsDue(): Promise<never>;
}

class SomethingIsDue extends Error {}

/**
 * Tries `work` without taking the lock or pushing, since most runs have nothing to do. Returns null, having changed
 * nothing, if real work is due.
 */
export async function runIfNothingIsDue<Answer>(
  store: ObservedStore,
  run: RunContext,
  work: (ports: IdleRunPorts) => Promise<Answer>,
): Promise<Answer | null> {
  const due = () => Promise.reject(new SomethingIsDue());
  let seen: ReturnType<ObservedStore["read"]> | undefined;
  const read = () => {
    seen ??= store.read();
    return seen;
  };

  const unchanged = async (files: ObservedFiles, edit: (files: ObservedFiles) => ObservedWrites) => {
    if ([...edit(files)].some(([path, text]) => (files.read(path) ?? null) !== text)) return due();
    return { kind: "unchanged", files } as const;
  };

  const lock: HeldLock = {
    runId: run.runId,
    epoch: 0,
    keep: async () => ({ lost: null }),
    confirm: due,
    leave: due,
    release: async () => {},
  };

  const transport: Transport = {
    observe: due,
    change: due,
    confirm: due,
    isSameHost: (one, other) => run.transport.isSameHost(one, other),
    close: async () => {},
  };

  try {
    // A held lock means that another run is active or has died, which only a real run can handle.
    if (((await read()).holder ?? null) !== null) return null;
    if ((await read()).needsSignature) return null;

    return await work({
      store: {
        read,
        record: async (edit) => unchanged((await read()).observed, edit),
        publish: async (edit) => unchanged((await read()).live, edit),
        lock: due,
        objection: async () => null,
      },
      somethingIsDue: due,
      run: { ...run, lock, transport, progress: NO_PROGRESS },
    });
  } catch (error) {
    if (error instanceof SomethingIsDue) return null;
    throw error;
  }
}
