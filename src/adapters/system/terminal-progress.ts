import { ACTION_NAMES, actionNameOf, OPERATOR_ACTIONS } from "../../model/operator-action.ts";
import type { ProgressEvent } from "../../model/progress-event.ts";
import type { Progress } from "../../ports/progress.ts";
import { writeText } from "./streams.ts";

/** The maximum number of active nodes to show in the live display. */
const SHOWN = 8;

/** These tasks do not compare a node with its declaration, so "converged" would claim too much. */
const SUCCESS_WORDS: Readonly<Record<string, string>> = {
  ask: "answered",
  ...Object.fromEntries(ACTION_NAMES.map((name) => [name, OPERATOR_ACTIONS[name].done])),
};

/**
 * Reports progress as a live display on a terminal, or as one line per event elsewhere. Callers pass stderr, since
 * stdout has the result.
 */
export async function terminalProgress(stream: NodeJS.WriteStream): Promise<Progress> {
  const live = stream.isTTY && process.env.CI === undefined && process.env.TERM !== "dumb";
  return live ? liveProgress(stream) : plainProgress(stream);
}

function plainProgress(stream: NodeJS.WritableStream): Progress {
  const tally = new Tally();
  return {
    event: (event) => {
      tally.add(event);
      if (event.kind === "wave") writeText(stream, `${tally.title()}\n`);
      if (event.kind === "acting" || event.kind === "transferring") writeText(stream, `${tally.line(event.node)}\n`);
      if (event.kind === "finished") writeText(stream, `${tally.count()} ${endWords(event, tally.success())}\n`);
    },
    end: () => {},
  };
}

async function liveProgress(stream: NodeJS.WriteStream): Promise<Progress> {
  // log-update is imported on demand because it takes as long to load as the rest of the program.
  const { createLogUpdate } = await import("log-update");
  const show = createLogUpdate(stream);
  const tally = new Tally();
  let ticker: NodeJS.Timeout | undefined;
  const redraw = (): void => show(tally.screen(stream.columns));

  return {
    event: (event) => {
      tally.add(event);
      redraw();
      // A node sends nothing while it watches its services, so the display counts the seconds.
      ticker ??= setInterval(redraw, 1000).unref();
    },
    end: () => {
      clearInterval(ticker);
      show.clear();
    },
  };
}

/** Accumulates progress events into the current status of the run. */
class Tally {
  #total = 0;
  #finished = 0;
  #task = "";
  #wave = "";
  readonly #busy = new Map<string, string>();
  /** Each node's last step. The numbers start again in each part of a visit, such as that of a second role. */
  readonly #steps = new Map<string, { readonly step: number; readonly part: number }>();
  /** When each node last reported, and how long it may then wait. */
  readonly #timing = new Map<string, { readonly sinceMs: number; readonly watchMs: number }>();

  add(event: ProgressEvent): void {
    if ("node" in event)
      this.#timing.set(event.node, {
        sinceMs: Date.now(),
        watchMs: event.kind === "acting" ? (event.watchMs ?? 0) : 0,
      });
    switch (event.kind) {
      case "begin":
        // The counters are reset because `apply` has two phases: its waves, and then the remaining drift.
        this.#finished = 0;
        this.#wave = "";
        this.#total = event.nodes.length;
        this.#task = event.task;
        return;
      case "wave":
        this.#task = actionNameOf(event.unit) ?? this.#task;
        this.#wave = ` ${event.unit} wave ${event.wave} of ${event.of} (${event.nodes.length})`;
        return;
      case "observing":
        this.#busy.set(event.node, "reading");
        return;
      case "observed":
        this.#busy.set(event.node, event.items === 0 ? "as declared" : `read: ${event.items} differ`);
        return;
      case "acting": {
        const last = this.#steps.get(event.node) ?? { step: 0, part: 1 };
        const part = last.part + Number(event.step <= last.step);
        this.#steps.set(event.node, { step: event.step, part });
        this.#busy.set(event.node, actingWords(event, part));
        return;
      }
      case "transferring":
        this.#busy.set(event.node, event.what);
        return;
      case "finished":
        this.#steps.delete(event.node);
        this.#busy.delete(event.node);
        this.#finished++;
        // A run can visit a node more than once, so the finished count may exceed the initial total.
        this.#total = Math.max(this.#total, this.#finished);
    }
  }

  count(): string {
    return `[${this.#finished}/${this.#total}]`;
  }

  /** Returns the word for a node on which the task has succeeded. */
  success(): string {
    return SUCCESS_WORDS[this.#task] ?? "converged";
  }

  title(): string {
    return `${this.#task}${this.#wave} ${this.count()}`;
  }

  line(node: string): string {
    return `${this.count()} ${node} ${this.#busy.get(node) ?? ""}`;
  }

  #elapsed(node: string): string {
    const { sinceMs = Date.now(), watchMs = 0 } = this.#timing.get(node) ?? {};
    const seconds = Math.floor((Date.now() - sinceMs) / 1000);
    const watch = watchMs === 0 ? "" : `, then a watch of up to ${Math.ceil(watchMs / 1000)} s`;
    return seconds < 2 ? "" : `${watch} (${seconds} s)`;
  }

  screen(columns: number): string {
    const nodes = [...this.#busy.keys()];
    const lines = nodes.slice(0, SHOWN).map((node) => {
      const elapsed = this.#elapsed(node);
      return `  ${node}  ${this.#busy.get(node) ?? ""}`.slice(0, Math.max(0, columns - 1 - elapsed.length)) + elapsed;
    });
    const more = nodes.length > SHOWN ? [`  … and ${nodes.length - SHOWN} more`] : [];
    return [this.title(), ...lines, ...more].join("\n");
  }
}

function endWords({ node, outcome, unit }: Extract<ProgressEvent, { kind: "finished" }>, success: string): string {
  return `${node} ${outcome === "converged" ? success : outcome}${unit === undefined ? "" : `: ${unit}`}`;
}

function actingWords({ step, of, what, phase }: Extract<ProgressEvent, { kind: "acting" }>, part: number): string {
  if (step > of) return "rolling back";
  return `step ${step} of ${of}${part === 1 ? "" : ` in part ${part}`}: ${what}${phase === null ? "" : ` (${phase})`}`;
}
