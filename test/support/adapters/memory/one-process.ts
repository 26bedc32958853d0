import { ControllerKilled } from "../../../../src/adapters/memory/faults.ts";
import type { MemoryStore } from "../../../../src/adapters/memory/observed/memory-store.ts";
import type { Transport } from "../../../../src/ports/transport.ts";

/** The way to the nodes of the process that has this store: they die together. */
export function inOneProcess(inner: Transport, store: MemoryStore): Transport {
  const alive = async <Answer>(call: () => Promise<Answer>): Promise<Answer> => {
    if (store.killed) throw new ControllerKilled("this controller was killed");
    try {
      return await call();
    } catch (error) {
      if (error instanceof ControllerKilled) store.killed = true;
      throw error;
    }
  };
  return {
    observe: (...args) => alive(() => inner.observe(...args)),
    change: (...args) => alive(() => inner.change(...args)),
    confirm: (...args) => alive(() => inner.confirm(...args)),
    isSameHost: (...places) => inner.isSameHost(...places),
    close: () => inner.close(),
  };
}
