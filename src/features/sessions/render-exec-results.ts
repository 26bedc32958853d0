import { addToGroup } from "../../kit/add-to-group.ts";
import { plural } from "../../kit/text.ts";
import type { OutcomeCode } from "../../model/node/node-outcome.ts";
import type { Paint } from "../../output/text/colour.ts";
import { escapeOutputLines, escapeUnprintable } from "../../output/text/printable.ts";

export interface ExecResult {
  readonly node: string;
  readonly outcome: OutcomeCode | "succeeded" | "interrupted";
  /** Why the command has no exit code, or an empty string. */
  readonly message: string;
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** Whether only the end of the output was kept. */
  readonly isTruncated: boolean;
}

/** Groups equal results as they arrive, so that a slow node delays no other. */
export class ExecResultGroups {
  #waiting = new Map<string, ExecResult[]>();
  /** The first node of each group that has been printed. */
  readonly #printed = new Map<string, string>();

  add(result: ExecResult): void {
    const { outcome, message, exitCode, stdout, stderr } = result;
    addToGroup(this.#waiting, JSON.stringify([outcome, message, exitCode, stdout, stderr]), result);
  }

  /** Renders the results that have arrived since the last call. */
  takeText(paint: Paint): string {
    const lines = [...this.#waiting].flatMap(([key, results]) => {
      const [first] = results as [ExecResult, ...ExecResult[]];
      const names = results.map(({ node }) => node).sort();
      const earlier = this.#printed.get(key);
      this.#printed.set(key, earlier ?? names[0] ?? "");
      const output = outputLines(first, paint);
      const shown =
        earlier === undefined || output.length === 0 ? output : [paint.dim(`the same output as ${earlier}`)];
      return [`${paint.bold(names.join(" "))}: ${describeEnd(first, paint)}`, ...shown.map((line) => `  ${line}`)];
    });
    this.#waiting = new Map();
    return lines.map((line) => `${line}\n`).join("");
  }
}

function describeEnd({ outcome, exitCode, message }: ExecResult, paint: Paint): string {
  if (exitCode !== null) return (exitCode === 0 ? paint.green : paint.red)(`exit ${exitCode}`);
  return `${(outcome === "skipped" ? paint.yellow : paint.red)(outcome)}: ${escapeUnprintable(message)}`;
}

function outputLines({ stdout, stderr, isTruncated }: ExecResult, paint: Paint): readonly string[] {
  return [
    ...(isTruncated ? [paint.dim("(only the end of the output is shown; for all of it, use rollcall ssh NODE)")] : []),
    ...escapeOutputLines(stdout),
    ...escapeOutputLines(stderr).map(paint.yellow),
  ];
}

const NOT_FOUND = 127;

export function renderExecSummary(results: readonly ExecResult[], [program = ""]: readonly string[]): string {
  const succeeded = results.filter(({ outcome }) => outcome === "succeeded").length;
  const isScript = /\s/.test(program) && results.some(({ exitCode }) => exitCode === NOT_FOUND);
  const hint = isScript ? "no shell reads the command; for a script, write -- sh -c 'SCRIPT'\n" : "";
  return `\n${succeeded} of ${plural(results.length, "node")} succeeded\n${hint}`;
}
