/** One tmux server a node shows its agents; each agent is a service of its own (DESIGN §3.6). */
export const TERMINALS_SERVICE = "rollcall-agents.service";
export const TERMINALS_DIRECTORY = "/run/rollcall-agents";
export const TERMINALS_SOCKET = `${TERMINALS_DIRECTORY}/tmux.sock`;
/** The login that the server runs as: who has it can type into every agent. */
export const TERMINALS_USER = "rollcall-tmux";
/** Before a program: whoever has that login could make its process pass for another program, so root does not run what it runs. */
export const AS_TERMINALS_USER = `setpriv --reuid=${TERMINALS_USER} --regid=${TERMINALS_USER} --clear-groups`;
/** The server's own session; no agent may be called so. */
export const HOLDER = "rollcall-holder";

export function agentService(agent: string): string {
  return `rollcall-agent@${agent}.service`;
}

export interface Terminals {
  /** `off`: its service does not run · `silent`: it runs, and nothing answers on the socket · `foreign`: another server does. */
  readonly server: "on" | "off" | "silent" | "foreign";
  readonly sessions: readonly TerminalSession[];
}

export interface TerminalSession {
  readonly name: string;
  /** Id of the fleet that made it; empty: nobody said so. */
  readonly fleet: string;
  /** Invocation of the service that made it. */
  readonly run: string;
  /** Of the declaration that it was started with. */
  readonly projection: string;
  /** How many people look at it. */
  readonly attached: number;
}
