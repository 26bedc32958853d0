import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { type NodeWork, nodeWork } from "../../../engine/node/node-work.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { secretPlaceholder } from "../../../model/secret/secret-placeholder.ts";
import { NO_PROGRESS } from "../../../ports/progress.ts";
import type { Secrets } from "../../../ports/secrets.ts";
import type { SecretValues } from "../../../resources/contract.ts";
import type { Assignment } from "../../../units/contract.ts";

/** Supplies a stable placeholder for every secret, so that planning needs no real secrets. */
export const SIMULATED_SECRETS: SecretValues & Secrets = {
  valueOf: secretPlaceholder,
  hash: () => "hidden",
  resolve: async (reference) => ({ kind: "value", value: secretPlaceholder(reference) }),
  redact: (text) => text,
  redactAnswer: (text) => text,
  allow: () => {},
};

/** Creates the context for a run against simulated machines. Its clock does not advance. */
export function simulatedRun(transport: RunContext["transport"], now: Date): RunContext {
  return {
    runId: "imagined",
    transport,
    secrets: SIMULATED_SECRETS,
    clock: { now: () => now },
    progress: NO_PROGRESS,
    parallel: 1,
  };
}

/**
 * Builds the work for a simulated node. The OS and machine id checks are disabled, because they do not affect the
 * predicted changes.
 */
export function simulatedWork(
  state: DesiredState,
  node: Node,
  only: ReadonlySet<string> | null,
  isSimulated: (role: Assignment) => boolean,
): NodeWork {
  const ready: Node = { ...node, os: "linux", machineId: null };
  return { ...nodeWork(state, ready, only, SIMULATED_SECRETS, isSimulated), releasesDroppedRoles: true };
}
