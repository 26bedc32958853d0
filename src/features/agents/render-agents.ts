import { plural } from "../../kit/text.ts";
import type { NodeOutcome } from "../../model/node/node-outcome.ts";
import type { Paint } from "../../output/text/colour.ts";
import { alignColumns } from "../../output/text/columns.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import type { AgentFinding, AgentStatus } from "../../units/agents/agent-status.ts";
import type { AgentDriftCode } from "../../units/agents/drift-code.ts";

export interface AgentsView {
  readonly agents: readonly AgentStatus[];
  /** The outcomes of the nodes that could not be read. */
  readonly unread: readonly NodeOutcome[];
  /** True for `doctor`, which also explains each finding and suggests a fix. */
  readonly explains: boolean;
}

const NO_AGENTS =
  "These nodes have no terminal agents, which is all that this command shows.\nnext: rollcall ps, for what runs, or rollcall board, for the state of the fleet\n";

/** Renders the output of `agent status`, `doctor` and `verify`: one line per agent, followed by its findings. */
export function renderAgents({ agents, unread, explains }: AgentsView, paint: Paint): string {
  const rows = agents.flatMap((agent) => agentRows(agent, paint));
  const unreachable = unread.map(({ node, outcome, message }) => [
    node,
    paint.red(outcome),
    escapeUnprintable(message),
  ]);

  const codes = [...new Set(agents.flatMap(({ findings }) => findings.map(({ code }) => code)))];
  const advice = codes.flatMap((code) => ["", paint.bold(code), ...AGENT_ADVICE[code].map((line) => `  ${line}`)]);
  const declared = agents.filter(({ agent }) => agent !== null);
  const good = declared.filter(({ findings }) => findings.length === 0).length;
  if (rows.length + unreachable.length === 0) return NO_AGENTS;

  return [
    ...alignColumns([...rows, ...unreachable]),
    ...(explains ? advice : []),
    "",
    `${plural(declared.length, "agent")}: ${good} as declared`,
    ...(explains || codes.length === 0 ? [] : ["what it means: rollcall agent doctor"]),
    "changes on their way to nodes: rollcall board",
    "",
  ].join("\n");
}

function agentRows(status: AgentStatus, paint: Paint): string[][] {
  const { node, agent, desired, findings } = status;
  const name = agent === null ? node : `${node}/${agent}`;
  const lines = findings.map((finding) => ["", ...findingCells(finding, paint)]);
  if (agent === null) return lines.map((cells) => [name, ...cells.slice(1)]);
  const colour = findings.length === 0 ? paint.green : paint.yellow;
  return [[name, colour(desired), runningWords(status)], ...lines];
}

function findingCells({ code, detail }: AgentFinding, paint: Paint): string[] {
  return [paint.yellow(code), escapeUnprintable(detail)];
}

function runningWords({ active_state, active_for_ms, attached, restarts }: AgentStatus): string {
  return [
    active_for_ms === null ? active_state : `${active_state} for ${agoWords(active_for_ms)}`,
    ...(restarts === 0 ? [] : [`restarted ${restarts === 1 ? "once" : `${restarts} times`} by systemd`]),
    ...(attached === 0 ? [] : [`${attached} attached`]),
  ].join(", ");
}

function agoWords(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes === 0) return `${Math.floor(ms / 1000)} s`;
  if (minutes < 120) return `${minutes} min`;
  return minutes < 2880 ? `${Math.floor(minutes / 60)} h` : `${Math.floor(minutes / 1440)} days`;
}

const APPLY = "next: rollcall apply NODE";

/** The explanation and fix that `doctor` prints for each finding code. */
const AGENT_ADVICE: Readonly<Record<AgentDriftCode, readonly string[]>> = {
  "ownership-mismatch": [
    "Somebody else has the session, or the tmux server, of that name. rollcall changes nothing until it is gone.",
    "Look at it: rollcall agent attach NODE/NAME --watch. Then rename or close it there.",
  ],
  "unsafe-path": [
    "A directory or file that only root may write is a link, belongs to another user, or is writable for others.",
    "Nothing is done about any agent of the node. Find out who changed it, then restore owner root and its mode.",
  ],
  "disabled-running": ["The agent runs, and the roster disables it.", APPLY],
  "unexpected-session": ["The agent runs, and the roster declares it stopped.", APPLY],
  "missing-session": [
    "The agent does not run, keeps ending, or lost its tmux session.",
    "See why: rollcall agent logs NODE/NAME",
    APPLY,
  ],
  "projection-drift": ["Its files on the node, or what it was started with, differ from the roster.", APPLY],
  "boot-drift": ["After a reboot it would not be as declared.", APPLY],
  unmanaged: ["Sessions on the agents' tmux server that nobody declared. rollcall leaves them alone."],
};
