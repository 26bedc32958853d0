import type { ProgressEvent } from "../model/progress-event.ts";

/** What a person sees while nodes are at work; called often. */
export interface Progress {
  event(event: ProgressEvent): void;
  /** Leaves the terminal as it should stay. */
  end(): void;
}
