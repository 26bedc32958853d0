import type { RunContext } from "../../engine/node/run-context.ts";
import type { HeldLock, ObservedFiles, ObservedStore, ObservedWrites } from "../../ports/observed-store.ts";
import type { Transport } from "../../ports/transport.ts";

/** What a run reads through that holds no lock: it ends where something is to be recorded, or a node to be asked. */
export interface IdleRunPorts {
  readonly store: ObservedStore;
  readonly run: RunContext & { readonly lock: HeldLock };
  /** Ends the run. */
  somethingIsDue(): Promise<never>;
}

class SomethingIsDue extends Error {}

/**
 * Most runs find nothing to do: they neither take the fleet's lock nor push. What `work` answers without either; null:
 * something is due, and nothing was done yet.
 */
export async function idleRun<Answer>(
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
    // Whoever holds it is at work, or died: that is for who takes the lock.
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
      run: { ...run, lock, transport, progress: SILENT },
    });
  } catch (error) {
    if (error instanceof SomethingIsDue) return null;
    throw error;
  }
}

const SILENT: RunContext["progress"] = { event: () => {}, end: () => {} };
