import type { OutcomeCode } from "../../model/node/node-outcome.ts";

/** What happened, as the start of a sentence. `%` stands for the names of the nodes. */
const SENTENCES: Readonly<Record<OutcomeCode, string>> = {
  converged: "Nothing differs on %",
  skipped: "Skipped %",
  drift: "Something differs on %",
  failed: "The change failed on %",
  "not-converged": "The change did not succeed on %",
  "rolled-back": "The change failed on %, and was rolled back",
  "failed-rollback": "The change failed on %, and so did its rollback",
  inconclusive: "The change could not be verified on %",
  "not-fetched": "Nothing was changed on %, because a download failed",
  "health-unknown": "The new version runs on %, but its health is unknown",
  conflict: "The change undid another one on %",
  "unsupported-os": "rollcall cannot manage the system of %",
  "unsupported-node": "rollcall cannot run on %",
  unreachable: "Could not reach %",
  "host-key-unknown": "There is no host key for %",
  "host-key-changed": "The host key of % has changed",
  "auth-failed": "Could not log in to %",
  "sudo-refused": "Could not become root on %",
  "timed-out": "No answer came from % in time",
  "in-work": "The change has not finished on %",
  unknown: "The result on % is unknown",
  "locked-out": "The change locked rollcall out of %",
  fenced: "A newer run took over %",
  busy: "Another run is still working on %",
  "foreign-fleet": "Another fleet manages %",
  "identity-mismatch": "Another machine answers for %",
  "duplicate-machine": "Another node is the same machine as %",
};

/** Says what happened on some nodes, and why. The code comes last, for `rollcall explain`. */
export function describeOutcome(names: string, outcome: OutcomeCode, message: string): string {
  return `${SENTENCES[outcome].replace("%", () => names)}${message === "" ? "" : `: ${message}`} [${outcome}]`;
}
