import { filesOfAgent, restoredAgents } from "../desired/agents/restored-agents.ts";
import type { Agent, DesiredState, Fleet, Node } from "../desired/desired-state.ts";
import { nodeNamesInPaths } from "../desired/layout.ts";
import { loadDesired } from "../desired/load-desired.ts";
import { sha256Hex } from "../kit/digest.ts";
import { stableJson } from "../kit/stable-json.ts";
import { RESERVED_TMUX_SESSION } from "../model/node/terminals.ts";
import { ownerOf, unitId } from "../model/unit.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import {
  agentResources,
  declareAgentResources,
  type RawResource,
  tmuxServerResources,
} from "./agents/agent-resources.ts";
import type { AgentUnit, ApplicableUnit, Assignment, Declaration, UnitKind, UnitTarget } from "./contract.ts";
import { unitTarget } from "./unit-target.ts";

/**
 * The unit kind for terminal agents. Agents with the same name form one unit across all nodes, so that a change reaches
 * a canary first. The tmux server and other shared parts are a separate unit that each agent
 * requires.
 */
export const AGENT_KIND: UnitKind = {
  name: "agent",
  releases: true,
  base: RESERVED_TMUX_SESSION,
  earlier: {
    files: filesOfAgent,
    digest: digestIn,
    content: digestIn,
    nodes: (name, files) => nodeNamesInPaths(filesOfAgent(name, files)),
    restored(name, then, now) {
      const writes = restoredAgents(name, then, now);
      if (writes !== null) return { kind: "writes", writes, alsoDue: [] };
      return { kind: "by-hand", path: "roster/nodes", why: "a file cannot be edited by rollcall" };
    },
  },
  units: (state) => [...groupsOf(state).values()].map((group) => unitOf(group, state.fleet)),
  declarations: (state) => [...groupsOf(state).values()].map((group) => declaration(group, state.fleet)),
  assignments(node, state) {
    const all = node.agents.length === 0 ? [] : [null, ...node.agents];
    return all.flatMap((agent) => {
      const group = groupsOf(state).get(nameOf(agent));
      return group === undefined ? [] : assignment(agent, group, state.fleet);
    });
  },
};

function digestIn(name: string, files: DesiredFiles): string | null {
  const { state } = loadDesired(files);
  return (state && groupsOf(state).get(name)?.digest) ?? null;
}

/**
 * All agents with the same name. The digest covers their declarations but not their nodes, so adding a node starts no
 * new rollout.
 */
interface Group {
  /** The agent's declaration on each node. Null stands for the tmux server. */
  readonly agents: readonly (Agent | null)[];
  readonly targets: readonly UnitTarget[];
  readonly digest: string;
}

const groupCache = new WeakMap<DesiredState, ReadonlyMap<string, Group>>();

/** Groups a fleet's agents by name, with the tmux server first. */
function groupsOf(state: DesiredState): ReadonlyMap<string, Group> {
  const known = groupCache.get(state);
  if (known !== undefined) return known;

  const having = state.nodes.filter(({ agents }) => agents.length > 0);
  const placed = having.flatMap((node) => [null, ...node.agents].map((agent) => ({ node, agent })));
  const byName = Map.groupBy(placed, ({ agent }) => nameOf(agent));
  const names = [...byName.keys()].filter((name) => name !== RESERVED_TMUX_SESSION).sort();

  const groups = new Map(
    (having.length === 0 ? [] : [RESERVED_TMUX_SESSION, ...names]).map((name) => [
      name,
      groupOf(byName.get(name) ?? [], state.fleet),
    ]),
  );
  groupCache.set(state, groups);
  return groups;
}

function groupOf(placed: readonly { readonly node: Node; readonly agent: Agent | null }[], fleet: Fleet): Group {
  const targets = placed.map(({ node, agent }) => unitTarget(node, "converge", digestOf(agent, fleet)));
  const digest = sha256Hex([...new Set(targets.map((target) => target.digest))].sort().join(" "));
  return { agents: placed.map(({ agent }) => agent), targets, digest };
}

function nameOf(agent: Agent | null): string {
  return agent?.name ?? RESERVED_TMUX_SESSION;
}

function writtenOf(agent: Agent | null, fleet: Fleet): readonly RawResource[] {
  return agent === null ? tmuxServerResources(fleet) : agentResources(agent, fleet);
}

function digestOf(agent: Agent | null, fleet: Fleet): string {
  return sha256Hex(stableJson(writtenOf(agent, fleet)));
}

function unitOf({ agents, targets, digest }: Group, { rollout, defaults }: Fleet): AgentUnit {
  const [agent = null] = agents;
  return {
    id: unitId("agent", nameOf(agent)),
    kind: "agent",
    title: titleOf(agents),
    version: null,
    digest,
    spec: digest,
    secrets: secretsOf(agents),
    enforced: true,
    risk: "risky",
    strategy: "waves",
    policy: { canary: null, concurrent: false, failureThreshold: rollout.failureThreshold },
    pace: { parallel: rollout.parallel, hours: rollout.hours, interrupts: true },
    rollback: agent === null ? "it leaves a node with its last agent" : null,
    notes: [],
    onFailure: "print",
    reboot: "never",
    confirmWaitMs: defaults.confirmWaitMs,
    ...(agent !== null && { independent: true }),
    targets,
    requires: agent === null ? [] : [unitId("agent", RESERVED_TMUX_SESSION)],
  };
}

function titleOf([first = null, ...others]: Group["agents"]): string {
  if (first === null) return "tmux server of the agents; its restart restarts all agents of a node";
  const classes = new Set([first, ...others].flatMap((agent) => agent?.class ?? []));
  return classes.size === 0 ? "agent" : `agent (${[...classes].join(", ")})`;
}

function secretsOf(agents: Group["agents"]): readonly string[] {
  const values = agents.flatMap((agent) => Object.values(agent?.env ?? {}));
  return [...new Set(values.flatMap((value) => (typeof value === "string" ? [] : value.secret_ref)))].sort();
}

/** Builds an agent's declaration with the resources of all its variants, since each node may use different secrets. */
function declaration({ agents, digest }: Group, fleet: Fleet): Declaration {
  const variants = new Map(agents.map((agent) => [digestOf(agent, fleet), agent]));
  const resources = [...variants.values()].flatMap((agent) => declareAgentResources(agent, writtenOf(agent, fleet)));
  return { ...conduct(agents[0] ?? null, fleet), resources, version: null, digest };
}

/** Caches the assignments of each group, because every read of a node needs those of all its agents. */
const assigned = new WeakMap<Group, Map<Agent | null, Assignment>>();

function assignment(agent: Agent | null, group: Group, fleet: Fleet): Assignment {
  const known = assigned.get(group) ?? new Map<Agent | null, Assignment>();
  assigned.set(group, known);
  const made = known.get(agent) ?? newAssignment(agent, group, fleet);
  known.set(agent, made);
  return made;
}

function newAssignment(agent: Agent | null, group: Group, fleet: Fleet): Assignment {
  return {
    ...conduct(agent, fleet),
    unit: unitId("agent", nameOf(agent)),
    unitDigest: group.digest,
    digest: digestOf(agent, fleet),
    registeredAt: null,
    isRefused: false,
    healthWaitMs: fleet.rollout.healthWaitMs,
  };
}

function conduct(agent: Agent | null, fleet: Fleet): ApplicableUnit {
  return {
    name: ownerOf(unitId("agent", nameOf(agent))),
    mode: "enforce",
    requires: agent === null ? [] : [ownerOf(unitId("agent", RESERVED_TMUX_SESSION))],
    onRelease: "remove",
    ...(agent === null ? {} : { independent: true }),
    resources: declareAgentResources(agent, writtenOf(agent, fleet)),
  };
}
