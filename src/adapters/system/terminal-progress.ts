import type { ProgressEvent } from "../../model/progress-event.ts";
import type { Progress } from "../../ports/progress.ts";
import { writeText } from "./streams.ts";

/** Lines of nodes at work that a terminal shows at one time. */
const SHOWN = 8;

/** Live lines on a terminal that can move its cursor, one plain line an event elsewhere. Both on stderr: stdout is for the answer. */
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
      if (event.kind === "acting") writeText(stream, `${tally.line(event.node)}\n`);
      if (event.kind === "finished") writeText(stream, `${tally.count()} ${endWords(event)}\n`);
    },
    end: () => {},
  };
}

async function liveProgress(stream: NodeJS.WriteStream): Promise<Progress> {
  // It measures letters, and takes as long to load as all the rest.
  const { createLogUpdate } = await import("log-update");
  const show = createLogUpdate(stream);
  const tally = new Tally();
  return {
    event: (event) => {
      tally.add(event);
      show(tally.screen(stream.columns));
    },
    end: () => show.clear(),
  };
}

/** What is known of the run so far. */
class Tally {
  #total = 0;
  #finished = 0;
  #task = "";
  #wave = "";
  readonly #busy = new Map<string, string>();

  add(event: ProgressEvent): void {
    switch (event.kind) {
      case "begin":
        // An apply begins twice: with its waves, then with what else differs.
        this.#finished = 0;
        this.#wave = "";
        this.#total = event.nodes.length;
        this.#task = event.task;
        return;
      case "wave":
        this.#wave = ` ${event.unit} wave ${event.wave} of ${event.of} (${event.nodes.length})`;
        return;
      case "observing":
        this.#busy.set(event.node, "reading");
        return;
      case "observed":
        this.#busy.set(event.node, event.items === 0 ? "as declared" : `read: ${event.items} differ`);
        return;
      case "acting":
        this.#busy.set(event.node, actingWords(event));
        return;
      case "finished":
        this.#busy.delete(event.node);
        this.#finished++;
        // A run may turn to a node again, for what else is due there.
        this.#total = Math.max(this.#total, this.#finished);
    }
  }

  count(): string {
    return `[${this.#finished}/${this.#total}]`;
  }

  title(): string {
    return `${this.#task}${this.#wave} ${this.count()}`;
  }

  line(node: string): string {
    return `${this.count()} ${node} ${this.#busy.get(node) ?? ""}`;
  }

  screen(columns: number): string {
    const nodes = [...this.#busy.keys()];
    const lines = nodes.slice(0, SHOWN).map((node) => `  ${node}  ${this.#busy.get(node) ?? ""}`.slice(0, columns - 1));
    const more = nodes.length > SHOWN ? [`  … and ${nodes.length - SHOWN} more`] : [];
    return [this.title(), ...lines, ...more].join("\n");
  }
}

function endWords({ node, outcome, unit }: Extract<ProgressEvent, { kind: "finished" }>): string {
  return `${node} ${outcome}${unit === undefined ? "" : `: ${unit}`}`;
}

function actingWords({ step, of, what, phase }: Extract<ProgressEvent, { kind: "acting" }>): string {
  return step > of ? "rolling back" : `step ${step} of ${of}: ${what}${phase === null ? "" : ` (${phase})`}`;
}
