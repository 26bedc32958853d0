import { abbreviateList } from "../../kit/text.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";

interface DeclaredUnit {
  readonly name: string;
  readonly state?: string | undefined;
  readonly user?: string | undefined;
}

const ACTIVE_TRIGGERS = defineProbe({
  name: "active-triggers",
  script: `for rc_key; do
for rc_trigger in $(timeout 20 systemctl show -p TriggeredBy --value -- "$rc_key" 2>/dev/null); do
! timeout 20 systemctl -q is-active -- "$rc_trigger" || rc_answer "$rc_key" "$rc_trigger"
done
done`,
  simulate: () => [],
});

export function activeTriggerQueries({ name, state, user }: DeclaredUnit): readonly ProbeQuery[] {
  return state === "stopped" && user === undefined ? [{ probe: ACTIVE_TRIGGERS, key: name }] : [];
}

/** Names the sockets, timers and paths that can start a unit which is declared stopped. */
export function describeActiveTriggers(spec: DeclaredUnit, facts: NodeFacts): readonly string[] {
  const triggers = activeTriggerQueries(spec).flatMap((query) => probeAnswerLines(query, facts));
  if (triggers.length === 0) return [];

  const pronoun = triggers.length === 1 ? "it" : "them";
  return [`${abbreviateList(triggers)} can still start ${spec.name}, so stop ${pronoun} too`];
}
