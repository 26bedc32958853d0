import type { Agent, Node } from "../../desired/desired-state.ts";
import type { DriftItem } from "../../model/node/drift-item.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { agentServiceName, RESERVED_TMUX_SESSION } from "../../model/node/terminals.ts";
import { ownerOf, unitId } from "../../model/unit.ts";
import { AGENT_DRIFT_CODES, type AgentDriftCode } from "./drift-code.ts";

/** The state of one agent, as `status` shows it. */
export interface AgentStatus {
  readonly node: string;
  /** The agent's name, or null for the tmux server and other parts that the node's agents share. */
  readonly agent: string | null;
  readonly desired: "running" | "stopped" | "disabled";
  /** systemd's ActiveState, such as `active`, `inactive`, `failed` or `activating`. */
  readonly active_state: string;
  readonly session: boolean;
  /** The number of terminals attached to the session. */
  readonly attached: number;
  /** The number of automatic restarts since an operator or rollcall started the agent. */
  readonly restarts: number;
  /** How long the agent has been running, in milliseconds. */
  readonly active_for_ms: number | null;
  readonly findings: readonly AgentFinding[];
}

export interface AgentFinding {
  readonly code: AgentDriftCode;
  /** The ids of resources and names of variables or sessions involved. It never contains a value. */
  readonly detail: string;
}

/** Returns the status of every agent on a node, plus an entry for the tmux server if that has a problem. */
export function agentStatuses(node: Node, facts: NodeFacts, items: readonly DriftItem[]): readonly AgentStatus[] {
  const of = (agent: string) => items.filter(({ role }) => role === ownerOf(unitId("agent", agent))).flatMap(findingOf);
  const shared = of(RESERVED_TMUX_SESSION);
  const all = node.agents.map((agent) => statusOf(node, agent, facts, of(agent.name)));
  return shared.length === 0 ? all : [{ ...NOTHING, node: node.name, findings: shared }, ...all];
}

const NOTHING: Omit<AgentStatus, "node" | "findings"> = {
  ...({ agent: null, desired: "running", active_state: "", session: false } as const),
  attached: 0,
  restarts: 0,
  active_for_ms: null,
};

function statusOf(node: Node, agent: Agent, facts: NodeFacts, findings: readonly AgentFinding[]): AgentStatus {
  const unit = facts.units.get(agentServiceName(agent.name));
  const session = facts.terminals?.sessions.find(({ name }) => name === agent.name);
  return {
    node: node.name,
    agent: agent.name,
    desired: agent.enabled ? agent.desiredState : "disabled",
    active_state: unit?.activeState || "unknown",
    session: session !== undefined,
    attached: session?.attached ?? 0,
    restarts: unit?.restarts ?? 0,
    active_for_ms: unit?.activeForMs ?? null,
    findings,
  };
}

/**
 * Converts a drift item to an agent finding. Items that were not compared because a secret is missing are dropped.
 */
function findingOf({ code, resource, action_to_apply: { params } }: DriftItem): AgentFinding[] {
  const known = AGENT_DRIFT_CODES.find((other) => other === code);
  const { reasons, vars, sessions } = params;
  const why = textsIn(reasons).filter((reason) => reason !== known);
  if (known === undefined || why.join() === "secret-absent") return [];
  const names = [...textsIn(vars), ...textsIn(sessions)];
  const detail = known === "unmanaged" ? names : [resource.id, ...why, ...names];
  return [{ code: known, detail: detail.join(", ") }];
}

function textsIn(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter((item) => typeof item === "string") : [];
}
