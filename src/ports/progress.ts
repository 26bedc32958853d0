import type { ProgressEvent } from "../model/progress-event.ts";

/** Displays the progress of a run to the user. `event` is called frequently. */
export interface Progress {
  event(event: ProgressEvent): void;
  /** Ends the display and removes any temporary lines from the terminal. */
  end(): void;
}

export const NO_PROGRESS: Progress = { event: () => {}, end: () => {} };
