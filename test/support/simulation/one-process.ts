import type { Transport } from "../../../src/ports/transport.ts";
import { ControllerKilled } from "../../../src/simulation/adapters/faults.ts";
import type { MemoryStore } from "../../../src/simulation/adapters/observed/memory-store.ts";

/** Wraps a transport so that it dies together with the store, as both would in one killed controller process. */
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
