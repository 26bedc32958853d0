import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { secretPlaceholder } from "../../model/secret/secret-placeholder.ts";
import type { Secrets } from "../../ports/secrets.ts";
import type { SecretValues } from "../../resources/contract.ts";
import { type NodeWork, nodeWork } from "../node/node-work.ts";
import type { RunContext } from "../node/run-context.ts";

/** Stands for every secret: a plan needs none, and gets none (DESIGN §6). The same reference has the same value. */
export const SIMULATED_SECRETS: SecretValues & Secrets = {
  valueOf: secretPlaceholder,
  hash: () => "hidden",
  resolve: async (reference) => ({ kind: "value", value: secretPlaceholder(reference) }),
  redact: (text) => text,
  redactAnswer: (text) => text,
  allow: () => {},
};

/** What a run over imagined machines has; its time stands still. */
export function simulatedRun(transport: RunContext["transport"], now: Date): RunContext {
  return {
    runId: "imagined",
    transport,
    secrets: SIMULATED_SECRETS,
    clock: { now: () => now },
    progress: { event: () => {}, end: () => {} },
    parallel: 1,
  };
}

/** Work on a node that is up and is the machine it should be: whether it is, is no matter of what would be done to it. */
export function simulatedWork(state: DesiredState, node: Node, only: ReadonlySet<string> | null): NodeWork {
  const ready: Node = { ...node, os: "linux", machineId: null };
  return { ...nodeWork(state, ready, only, SIMULATED_SECRETS), letsGo: true };
}
