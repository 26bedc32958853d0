import type { Answered } from "../../model/github/forge.ts";
import type { Forge } from "../../ports/forge.ts";
import type { ReportProblem } from "../../render/github/merge-summary.ts";
import type { Paint } from "../../render/text/colour.ts";

/** So many failures in a row, and nothing more is tried until the last words: each may have waited for minutes. */
const PATIENCE = 3;

/**
 * Tells people where they look, and never fails or hides what it tells of (DESIGN §6): a failure is kept, and is to be said
 * at the end.
 */
export class Reporter {
  readonly #forge: Forge | null;
  readonly #problems = new Map<string, ReportProblem>();
  #patience = PATIENCE;
  #failed = 0;
  #left = 0;

  /** `problem`: why there is no forge, in one line. */
  constructor(forge: Forge | null, problem: string) {
    this.#forge = forge;
    if (forge === null) {
      const hint = "give the job a token; the results are in this log, the summary and the artifact";
      this.#problems.set("", { what: "anything on GitHub", code: "no-forge", message: problem, hint });
    }
  }

  /** null: it could not be told. */
  async report<T>(what: string, ask: (forge: Forge) => Answered<T>): Promise<T | null> {
    if (this.#forge === null) return null;
    if (this.#failed >= this.#patience) {
      this.#left += 1;
      return null;
    }
    const answer = await ask(this.#forge);
    if (answer.kind === "ok") {
      this.#failed = 0;
      this.#problems.delete(what);
      return answer.value;
    }
    this.#failed += 1;
    const { code, message, hint } = answer;
    this.#problems.set(what, { what, code, message, hint: code === "unauthorized" ? EXPIRED : hint });
    return null;
  }

  /** What follows is said last: it is tried whatever failed before, and given up at the first failure. */
  lastWords(): void {
    this.#failed = 0;
    this.#patience = 1;
  }

  problems(): readonly ReportProblem[] {
    if (this.#left === 0) return [...this.#problems.values()];
    const message = `${this.#left} more updates were not sent after repeated failures`;
    const hint = "the next run posts the current state";
    return [...this.#problems.values(), { what: "the rest", code: "not-tried", message, hint }];
  }
}

export function reportProblemLines(problems: readonly ReportProblem[], paint: Paint): readonly string[] {
  const label = paint.yellow("not reported");
  return problems.map(({ what, code, message, hint }) => `${label} ${what}: ${code}: ${message}; ${hint}`);
}

const EXPIRED =
  "GitHub rejected the token. An app's token expires after an hour: use a shorter --budget, or set GITHUB_TOKEN_FILE to a file that is renewed";
