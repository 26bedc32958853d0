import { abbreviateList } from "../../kit/text.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import type { Action, ResourceFinding } from "../contract.ts";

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

/** Returns the active sockets that would start a stopped service again. */
export function activeSocketsOf(spec: DeclaredUnit, facts: NodeFacts): readonly string[] {
  return activeTriggerQueries(spec)
    .flatMap((query) => probeAnswerLines(query, facts))
    .filter((name) => /^[\w:.@\\-]+\.socket$/.test(name));
}

/** Stops the sockets that a finding names. Their state was not read, so the action brings its own rollback. */
export function socketActions({ params }: ResourceFinding): readonly Action[] {
  const units = ((params.sockets ?? []) as readonly string[]).map((name) => ({ name, user: null }));
  if (units.length === 0) return [];

  const each = (
    ...verbs: readonly ("stop-unit" | "disable-unit" | "enable-unit" | "start-unit")[]
  ): readonly NodeOperation[] => units.flatMap((unit) => verbs.map((verb) => ({ do: verb, unit })));
  return [
    {
      name: "stop its sockets",
      operations: each("stop-unit", "disable-unit"),
      timeoutMs: null,
      undo: each("enable-unit", "start-unit"),
    },
  ];
}
