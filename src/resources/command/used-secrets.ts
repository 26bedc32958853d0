import { sha256Hex } from "../../kit/digest.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { CheckQuery } from "../../model/node/node-query.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { answerTo } from "../../model/node/probe.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { defineProbe, setValue } from "../../simulation/assumptions.ts";

/**
 * A failing `unless` is drift if the node changed, and a rotation if a secret did. To tell them apart, the node keeps a
 * digest of the check with the secrets that the command last ran with. Only root can read it, and no report contains it.
 */
const USED = defineProbe({
  name: "used-secrets",
  script: 'for rc_key; do read -r rc_line <"$rc_state/commands/$rc_key" && rc_answer "$rc_key" "$rc_line"; done',
  simulate: (node, key) => node.values.get(key)?.split("\n") ?? [],
});

const storeDigest = defineOperation<{ readonly key: string; readonly digest: string }>("store-secret-digest", {
  shell: ({ key, digest }) => `rc_store commands/${key} ${digest} || rc_fail write-failed`,
  simulate: (node, { key, digest }) => setValue(node, key, digest),
  inverse: () => [],
});

export function usedSecretsQuery({ key }: CheckQuery): ProbeQuery {
  return { probe: USED, key };
}

export function recordUsedSecrets({ key, step }: CheckQuery): NodeOperation {
  return storeDigest({ key, digest: sha256Hex(step.run) });
}

export function hasNewSecrets(check: CheckQuery, facts: NodeFacts): boolean {
  return answerTo(usedSecretsQuery(check), facts)[0] !== sha256Hex(check.step.run);
}
