import { clearTimeout, setTimeout } from "node:timers";
import type { LogEntry } from "../../shell/logs.ts";

export interface NodeLogEntry extends LogEntry {
  readonly node: string;
}

/** While logs are followed, a line waits this long for earlier ones from other nodes. */
const FOLLOW_MS = 500;
/** Otherwise lines wait until all sources have ended, or have been quiet for one of these times. */
const AWAIT_CONNECTION_MS = 1000;
const AWAIT_OUTPUT_MS = 5000;
/** The most characters that wait, counting a fixed amount for each line. */
const MAX_WAITING = 32 * 1024 * 1024;
const LINE_OVERHEAD = 200;

/** Puts the lines of many sources in order of time, in bounded memory and without waiting for a node that is dead. */
export class TimeOrderedLines {
  readonly #follows: boolean;
  readonly #print: (entries: readonly NodeLogEntry[]) => void | Promise<void>;
  #waiting: NodeLogEntry[] = [];
  #size = 0;
  #activeNodes = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Pending while the reader is behind. */
  #printing: void | Promise<void> = undefined;

  constructor(follows: boolean, print: (entries: readonly NodeLogEntry[]) => void | Promise<void>) {
    this.#follows = follows;
    this.#print = print;
  }

  noteNodeAnswered(): void {
    this.#activeNodes += 1;
    this.#schedule();
  }

  noteNodeEnded(): void {
    this.#activeNodes -= 1;
    this.#schedule();
  }

  /** Returns a promise if the source has to wait for the reader. */
  add(entries: readonly NodeLogEntry[]): void | Promise<void> {
    for (const entry of entries) {
      this.#waiting.push(entry);
      this.#size += entry.text.length + LINE_OVERHEAD;
    }
    if (this.#size > MAX_WAITING) return this.flush();
    this.#schedule();
    return this.#printing;
  }

  flush(): void | Promise<void> {
    clearTimeout(this.#timer);
    const entries = this.#waiting.sort((a, b) => (a.time < b.time ? -1 : a.time > b.time ? 1 : 0));
    [this.#waiting, this.#size, this.#timer] = [[], 0, undefined];
    if (entries.length > 0) this.#printing = this.#print(entries);
    return this.#printing;
  }

  #schedule(): void {
    if (this.#waiting.length === 0 || (this.#follows && this.#timer !== undefined)) return;
    clearTimeout(this.#timer);
    const quietMs = this.#activeNodes > 0 ? AWAIT_OUTPUT_MS : AWAIT_CONNECTION_MS;
    this.#timer = setTimeout(() => void this.flush(), this.#follows ? FOLLOW_MS : quietMs);
  }
}
