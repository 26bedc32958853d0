import { describe, expect, test } from "vitest";
import { checkExitCode } from "../../../../src/features/audit/check.ts";
import { applyExitCode } from "../../../../src/features/rollouts/apply/apply-exit.ts";
import { type NodeOutcome, OUTCOMES, type OutcomeCode } from "../../../../src/model/node/node-outcome.ts";

function outcomes(...codes: OutcomeCode[]): NodeOutcome[] {
  return codes.map((outcome, index) => ({ node: `n${index}`, outcome, message: "" }));
}

describe("the exit code of check", () => {
  test.each([
    [0, []],
    [0, ["converged", "skipped"]],
    [1, ["converged", "drift"]],
    [4, ["converged", "unreachable"]],
    [4, ["drift", "host-key-changed"]],
    [4, ["identity-mismatch"]],
    // No node was read.
    [4, ["skipped"]],
  ] as const)("is %d for the node outcomes %j", (code, codes) => expect(checkExitCode(outcomes(...codes))).toBe(code));
});

describe("the exit code of apply", () => {
  test.each([
    [0, []],
    [0, ["converged", "skipped"]],
    // A run that visited no node must not report success.
    [1, ["skipped", "skipped"]],
    // rollout-model/7.apply-1-apply
    [1, ["converged", "failed"]],
    // rollout-model/7.apply-1-verify
    [1, ["not-converged"]],
    [1, ["unreachable"]],
    [1, ["unknown"]],
    [2, ["converged", "identity-mismatch"]],
    [2, ["duplicate-machine", "duplicate-machine"]],
    [1, ["identity-mismatch", "unreachable"]],
  ] as const)("is %d for the node outcomes %j", (code, codes) => expect(applyExitCode(outcomes(...codes))).toBe(code));
});

test("converged and skipped are the only node outcomes that count as success", () => {
  const good = Object.entries(OUTCOMES).filter(([, { good }]) => good);
  expect(good.map(([code]) => code)).toEqual(["converged", "skipped"]);
});
