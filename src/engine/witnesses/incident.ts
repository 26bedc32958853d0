import { abbreviateList } from "../../kit/text.ts";
import type { FailureCause } from "../../model/node/failure-cause.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { WitnessFinding } from "../../model/node/witness-finding.ts";
import type { Suspects } from "../../plan/witnesses/cures.ts";
import type { Witness } from "../../plan/witnesses/witness.ts";
import type { WitnessedWave } from "../run/rollout-run.ts";
import type { Reading } from "./witness-reader.ts";

/** The time from a wave after which checks fail, until they pass again or that change is judged. */
export interface Incident {
  readonly suspects: Suspects;
  /** The waves since the first failure, including the one that came before it. */
  readonly waves: readonly WitnessedWave[];
  /** The ids of the units that were applied as cures, or have broken a further check. They share the suspects' fate. */
  readonly followers: ReadonlySet<string>;
  readonly failing: readonly Witness[];
  readonly sinceMs: number;
}

export function findingOf(
  { node, unit, id }: Witness,
  result: WitnessFinding["result"],
  after: readonly { readonly id: string }[],
  failedMs: number | null = null,
): WitnessFinding {
  return { result, node, unit, check: id, after: after.map((changed) => changed.id), failedMs };
}

/** Names the first check, and the nodes on which checks of its role fail. */
export function nameWitnesses(witnesses: readonly Witness[]): string {
  const [first] = witnesses;
  if (first === undefined) return "";

  const nodes = new Set(witnesses.filter(({ unit }) => unit === first.unit).map(({ node }) => node));
  const others = [...new Set(witnesses.map(({ unit }) => unit))].slice(1);
  const more = others.length === 0 ? "" : `, and the checks of ${abbreviateList(others)}`;
  return `${first.id} of ${first.unit} on ${abbreviateList([...nodes])}${more}`;
}

export function describeSeconds(ms: number): string {
  return `${Math.round(ms / 1000)}s`;
}

/** Builds the failure of a change after which these checks have failed for `timeoutMs`. */
export function witnessFailure(
  readings: readonly Reading[],
  timeoutMs: number,
  unpromoted: string | undefined,
): Omit<NodeOutcome, "node"> {
  const output = readings[0]?.message ? `: ${readings[0].message}` : "";
  const broken = nameWitnesses(readings.map(({ witness }) => witness));
  const waiting =
    unpromoted === undefined ? "" : `; the change of ${unpromoted} may cure it, but was not promoted then`;

  const cause: FailureCause = { kind: "witness", ...(unpromoted !== undefined && { unpromoted }) };
  const message = `it broke ${broken}, for longer than its health_timeout of ${describeSeconds(timeoutMs)}${output}`;
  return { outcome: "not-converged", message: `${message}${waiting}`, cause };
}
