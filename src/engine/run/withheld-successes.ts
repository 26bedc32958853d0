import type { Marker } from "../../model/observed/marker.ts";
import type { NewRolloutEvent } from "../../model/observed/rollout-event.ts";
import type { RecordedChange } from "../../observed/recorded-change.ts";
import { visitKey } from "../../plan/waves/purpose.ts";

type MarkerChange = Extract<RecordedChange, { kind: "marker" }>;

export interface WithheldEvent {
  readonly unit: string;
  readonly digest: string;
  readonly event: NewRolloutEvent;
}

/** The successes of a wave whose witnesses have not been read. If the run dies, its nodes are still unfinished. */
export class WithheldSuccesses {
  readonly #markers = new Map<string, { readonly unfinished: Marker; readonly success: MarkerChange }>();
  #events: readonly WithheldEvent[] = [];

  get changes(): readonly MarkerChange[] {
    return [...this.#markers.values()].map(({ success }) => success);
  }

  get events(): readonly WithheldEvent[] {
    return this.#events;
  }

  /** Returns the change to store in place of this one. Whether the node is drained is never withheld. */
  replaceChange(change: MarkerChange, current: Marker | undefined): MarkerChange {
    const { node, marker } = change;
    const key = visitKey(marker.unit, node);
    const unfinished = this.#markers.get(key)?.unfinished ?? current;
    if (unfinished === undefined || isSuccess(unfinished) || !isSuccess(marker)) {
      this.#markers.delete(key);
      return change;
    }

    this.#markers.set(key, { unfinished, success: change });
    const { drained: _planned, ...undrained } = unfinished;
    return { ...change, marker: { ...undrained, ...(marker.drained && { drained: marker.drained }) } };
  }

  /** Returns the events to log in place of this one. A late failure follows the success that it ends. */
  replaceEvent(entry: WithheldEvent): readonly WithheldEvent[] {
    const { unit, event } = entry;
    const isWithheld = event.event === "node-succeeded" && this.#markers.has(visitKey(unit, event.node));
    if (isWithheld || event.event === "completed") {
      this.#events = [...this.#events, entry];
      return [];
    }
    if (event.event !== "node-failed") return [entry];

    const own = this.#events.filter((other) => other.unit === unit);
    const ended = own.filter((other) => "node" in other.event && other.event.node === event.node);
    const completed = own.filter((other) => other.event.event === "completed");
    this.#events = this.#events.filter((other) => !ended.includes(other) && !completed.includes(other));
    return [...ended, entry];
  }
}

function isSuccess({ result }: Marker): boolean {
  return result === "converged" || result === "released";
}
