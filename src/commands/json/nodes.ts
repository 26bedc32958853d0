import type { NodeStatus } from "../../plan/status/node-status.ts";
import type { AgentStatus } from "../../units/agents/agent-status.ts";
import { fields, type JsonObject } from "./fields.ts";

export function nodeJson(node: NodeStatus): JsonObject {
  return {
    ...fields(node, "node", "class", "os", "address", "port", "user", "jump", "aliases", "labels"),
    ...fields(node, "contact", "detail", "last_answer"),
    units: node.units.map((unit) => ({
      ...fields(unit, "unit", "state", "reason", "detail", "hint"),
      last_applied: unit.last_applied && fields(unit.last_applied, "at", "commit", "digest", "by"),
    })),
    items: node.items,
  };
}

export function agentJson(agent: AgentStatus): JsonObject {
  return {
    ...fields(agent, "node", "agent", "desired", "active_state", "session", "attached", "restarts", "active_for_ms"),
    findings: agent.findings.map((finding) => fields(finding, "code", "detail")),
  };
}
