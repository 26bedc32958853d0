import type { NodeFacts } from "../../model/node/node-facts.ts";
import { agentServiceName, RESERVED_TMUX_SESSION } from "../../model/node/terminals.ts";
import type { ResourceFinding, ResourceSpec } from "../contract.ts";
import { findErrorBlockingAgents } from "./session-guard.ts";

/** Checks that the agents' tmux server responds, and reports undeclared sessions without touching them. */
export function compareTmuxServer(
  { home, fleet }: ResourceSpec & { readonly home: string; readonly fleet: string },
  facts: NodeFacts,
): ResourceFinding | null {
  const obstacle = findErrorBlockingAgents(home, facts);
  if (obstacle !== null) return obstacle;

  const { server, sessions } = facts.terminals ?? { server: "off", sessions: [] };
  if (server === "silent") {
    return {
      verb: "start",
      severity: "drift",
      reasons: ["missing-session", "server-silent"],
      params: { reload: true },
    };
  }

  // All agents of the node are queried together, so `facts.units` includes every declared agent.
  const unmanaged = sessions.filter(
    (session) =>
      session.name !== RESERVED_TMUX_SESSION &&
      session.fleet !== fleet &&
      !facts.units.has(agentServiceName(session.name)),
  );
  if (unmanaged.length === 0) return null;

  const params = { sessions: unmanaged.map(({ name }) => name) };
  return { verb: "noop", severity: "warn", reasons: ["unmanaged"], params };
}
