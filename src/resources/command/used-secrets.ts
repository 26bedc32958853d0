import { sha256Hex } from "../../kit/digest.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { CheckQuery } from "../../model/node/node-query.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { probeAnswerLines } from "../../model/node/probe.ts";
import { defineOperation, type OperationRollback } from "../../shell/operations/contract.ts";
import { defineProbe, setSimulatedValue } from "../../simulation/assumptions.ts";

/**
 * Reads the digest of the check and secrets that a command last ran with, which distinguishes a secret rotation from
 * drift. Only root can read the digest, and reports never contain it.
 */
const USED = defineProbe({
  name: "used-secrets",
  script: 'for rc_key; do read -r rc_line <"$rc_state/commands/$rc_key" && rc_answer "$rc_key" "$rc_line"; done',
  simulate: (node, key) => node.values.get(key)?.split("\n") ?? [],
});

interface UsedDigest {
  readonly key: string;
  readonly digest: string;
}

const storeDigest: (input: UsedDigest) => NodeOperation = defineOperation<UsedDigest>("store-secret-digest", {
  shell: ({ key, digest }) => `rc_store commands/${key} ${digest} || rc_fail write-failed`,
  simulate: (node, { key, digest }) => setSimulatedValue(node, key, digest),
  inverse: ({ key }, facts): OperationRollback => {
    const [digest = "none"] = probeAnswerLines({ probe: USED, key }, facts);
    return [{ phase: "record", operation: storeDigest({ key, digest: /^\w+$/.test(digest) ? digest : "none" }) }];
  },
  flush: "itself",
});

export function usedSecretsQuery({ key }: CheckQuery): ProbeQuery {
  return { probe: USED, key };
}

export function recordUsedSecrets({ key, step }: CheckQuery): NodeOperation {
  return storeDigest({ key, digest: sha256Hex(step.run) });
}

export function hasNewSecrets(check: CheckQuery, facts: NodeFacts): boolean {
  return probeAnswerLines(usedSecretsQuery(check), facts)[0] !== sha256Hex(check.step.run);
}
