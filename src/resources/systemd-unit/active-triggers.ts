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
  // One call answers for all units, with one property for each, in the order of the arguments.
  script: `timeout 20 systemctl show -p TriggeredBy -- "$@" | while IFS='=' read -r rc_property rc_triggers; do
[ "$rc_property" = TriggeredBy ] || continue
for rc_trigger in $rc_triggers; do
! timeout 20 systemctl -q is-active -- "$rc_trigger" || rc_answer "$1" "$rc_trigger"
done
shift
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
