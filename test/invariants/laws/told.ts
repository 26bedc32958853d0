import type { MemoryStore } from "../../../src/adapters/memory/observed/memory-store.ts";
import type { CommandResult } from "../../../src/commands/result.ts";
import type { ProgressEvent } from "../../../src/model/progress-event.ts";
import type { Controller } from "./world/controller.ts";

/** What the last verb did and answered. */
export interface Told {
  readonly result: CommandResult | null;
  /** In the order in which they began. */
  readonly waves: readonly Extract<ProgressEvent, { kind: "wave" }>[];
  /** Who was contacted, and who was sent steps. */
  readonly asked: ReadonlySet<string>;
  /** How often each was read, not counting what follows a step. */
  readonly looks: ReadonlyMap<string, number>;
  readonly changed: ReadonlySet<string>;
  readonly changes: Controller["changes"];
  /** How many nodes were changed at one time, at most. */
  readonly mostAtWork: number;
  /** How often the record was asked. */
  readonly calls: MemoryStore["calls"];
  /** Commits of the record. */
  readonly commits: number;
}
