import { redactItemSecrets } from "../../engine/node/masked.ts";
import { observeFleet } from "../../engine/node/observe-fleet.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import { outcomeJson } from "../../output/json/checks.ts";
import { agentJson } from "../../output/json/nodes.ts";
import { type CommandResult, EXIT } from "../../output/result.ts";
import { type AgentStatus, agentStatuses } from "../../units/agents/agent-status.ts";
import { type NodePorts, runOverNodes } from "../../workspace/selected-fleet.ts";
import type { Selection } from "../../workspace/selectors.ts";
import { type AgentsView, renderAgents } from "./render-agents.ts";

export type AgentCommand = "status" | "doctor" | "verify";

/**
 * Runs `status`, `doctor` or `verify`, which report the current state of terminal agents. Only `verify` exits with 1 if
 * an agent has a finding or a node is unreachable.
 */
export function runAgentStatus(ports: NodePorts, selection: Selection, verb: AgentCommand): Promise<CommandResult> {
  return runOverNodes(ports, selection, EXIT.failed, async ({ works, run }) => {
    const having = works.filter(({ node }) => node.agents.length > 0);
    run.progress.event({ kind: "begin", task: "check", nodes: having.map(({ node }) => node.name) });

    const agents: AgentStatus[] = [];
    const unread: NodeOutcome[] = [];
    for (const observation of await observeFleet(having, run)) {
      if (observation.kind === "left") {
        unread.push(observation.outcome);
        continue;
      }
      const { work, facts, entries } = observation.observed;
      const items = entries.map(({ item }) => redactItemSecrets(item, run.secrets));
      agents.push(...agentStatuses(work.node, facts, items));
      run.progress.event({ kind: "finished", node: work.node.name, outcome: "converged" });
    }

    const view: AgentsView = { agents, unread, explains: verb === "doctor" };
    const isGood = unread.length === 0 && agents.every(({ findings }) => findings.length === 0);
    return {
      exitCode: verb === "verify" && !isGood ? EXIT.failed : EXIT.ok,
      document: { ok: isGood, agents: agents.map(agentJson), unread: unread.map(outcomeJson) },
      text: (paint) => renderAgents(view, paint),
    };
  });
}
