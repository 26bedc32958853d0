import type { ProgressEvent } from "../../../src/model/progress-event.ts";
import type { CommandResult } from "../../../src/output/result.ts";
import type { MemoryStore } from "../../../src/simulation/adapters/observed/memory-store.ts";
import type { Controller } from "./world/controller.ts";

/** What the last command did and returned. */
export interface Told {
  readonly result: CommandResult | null;
  /** The waves, in the order in which they started. */
  readonly waves: readonly Extract<ProgressEvent, { kind: "wave" }>[];
  /** The nodes that answered a query. */
  readonly asked: ReadonlySet<string>;
  /** How often each node was read, not counting the read that follows a step. */
  readonly looks: ReadonlyMap<string, number>;
  readonly changed: ReadonlySet<string>;
  readonly changes: Controller["changes"];
  /** The highest number of nodes that were changed at the same time. */
  readonly mostAtWork: number;
  /** The number of calls to the observed state store. */
  readonly calls: MemoryStore["calls"];
  /** The number of commits to the observed state. */
  readonly commits: number;
}
