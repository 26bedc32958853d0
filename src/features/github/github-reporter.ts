import type { ForgeAnswer } from "../../model/github/forge.ts";
import type { Paint } from "../../output/text/colour.ts";
import type { Forge } from "../../ports/forge.ts";
import type { ReportProblem } from "./merge/merge-summary.ts";

/**
 * The number of consecutive failures after which updates are skipped until the final report. Each failure can take
 * minutes.
 */
const MAX_CONSECUTIVE_FAILURES = 3;

/** An update can also fail in git, whose codes are not GitHub's. */
type UpdateFailure = { readonly kind: "failed" } & Omit<ReportProblem, "what">;

/** Sends updates to GitHub without ever failing the run. Failures are collected and reported at the end. */
export class GitHubReporter {
  readonly #forge: Forge | null;
  readonly #problems = new Map<string, ReportProblem>();
  #maxFailures = MAX_CONSECUTIVE_FAILURES;
  #failed = 0;
  #skipped = 0;

  /** `problem` is a one-line explanation for when `forge` is null. */
  constructor(forge: Forge | null, problem: string) {
    this.#forge = forge;
    if (forge === null) {
      const hint = "give the job a token; the results are in this log, the summary and the artifact";
      this.#problems.set("", { what: "anything on GitHub", code: "no-forge", message: problem, hint });
    }
  }

  /** Sends one update. Returns its result, or null if it failed or was skipped. */
  async report<T>(what: string, ask: (forge: Forge) => Promise<ForgeAnswer<T> | UpdateFailure>): Promise<T | null> {
    if (this.#forge === null) return null;
    if (this.#failed >= this.#maxFailures) {
      this.#skipped += 1;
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

  /** Starts the final report. Updates are tried again despite earlier failures, and stop at the first new one. */
  lastWords(): void {
    this.#failed = 0;
    this.#maxFailures = 1;
  }

  problems(): readonly ReportProblem[] {
    if (this.#skipped === 0) return [...this.#problems.values()];
    const message = `${this.#skipped} more updates were not sent after repeated failures`;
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
