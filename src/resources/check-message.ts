import type { CheckFact } from "../model/node/node-facts.ts";
import { CHECK_TIMEOUT_SECONDS } from "../model/node/node-query.ts";

const TIMED_OUT = 124;

/** Returns what a failed check with `isMessage` tells the operator. */
export function checkMessage({ exit, output }: Extract<CheckFact, { kind: "ran" }>): string {
  if (exit === TIMED_OUT) return `the check was still running after ${CHECK_TIMEOUT_SECONDS} seconds`;
  return output === "" ? `the check exited with ${exit}` : output;
}
