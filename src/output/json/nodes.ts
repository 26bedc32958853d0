import type { NodeStatus } from "../../plan/status/node-status.ts";
import type { AgentStatus } from "../../units/agents/agent-status.ts";
import { type JsonObject, pickJsonFields, withHint } from "./fields.ts";

export function nodeJson(node: NodeStatus): JsonObject {
  return {
    ...pickJsonFields(node, "node", "class", "os", "address", "port", "user", "jump", "aliases", "labels"),
    ...pickJsonFields(node, "contact", "detail", "last_answer"),
    units: node.units.map((unit) => ({
      ...pickJsonFields(withHint(unit), "unit", "state", "reason", "detail", "hint"),
      last_applied: unit.last_applied && pickJsonFields(unit.last_applied, "at", "commit", "digest", "by"),
    })),
    items: node.items,
  };
}

export function agentJson(agent: AgentStatus): JsonObject {
  return {
    ...pickJsonFields(
      agent,
      "node",
      "agent",
      "desired",
      "active_state",
      "session",
      "attached",
      "restarts",
      "active_for_ms",
    ),
    findings: agent.findings.map((finding) => pickJsonFields(finding, "code", "detail")),
  };
}
