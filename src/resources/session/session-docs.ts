import { NOT_OBSERVED } from "../paths/path-docs.ts";
import type { ResourceDocs } from "../resource-docs.ts";

export const SESSION_DOCS: ResourceDocs = {
  example: "agents: [{ name: scribe, launch: { command: scribe --serve } }]",
  verbs: [
    {
      verb: "start",
      does: "restarts the agent with a new session, or restores the server's socket without touching an agent",
      params: {
        restart: "true: the agent is restarted",
        because: "ids of the changed resources that cause it",
        reload: "true: the server makes its socket again",
      },
    },
    { verb: "stop", does: "stops the agent and all that it started", params: {} },
    { verb: "noop", does: "only reported", params: { sessions: "names of sessions that nobody declared" } },
  ],
  reasons: [
    {
      codes: ["missing-session", "crash-loop"],
      severity: "drift",
      means: "the agent does not run, keeps ending, or runs without a tmux session of its name",
    },
    {
      codes: ["projection-drift", "restart-due"],
      severity: "drift",
      means: "the agent was started with an earlier declaration",
    },
    { codes: ["unexpected-session"], severity: "drift", means: "it runs, and is declared stopped" },
    { codes: ["disabled-running"], severity: "drift", means: "it runs, and is disabled" },
    {
      codes: ["unmanaged"],
      severity: "warn",
      means: "sessions on the agents' server that nobody declared; they are left alone",
    },
    {
      codes: ["ownership-mismatch", "another-server"],
      severity: "error",
      means:
        "the session or the server of that name is somebody else's, or a drop-in that nobody declared changes its service; the agents that it concerns are left as they are",
    },
    {
      codes: ["unsafe-path"],
      severity: "error",
      means:
        "a link, another owner or write access for others where only root may write; no agent of the node is touched",
    },
    { codes: ["missing-session", "server-silent"], severity: "error", means: "the tmux server does not answer" },
    NOT_OBSERVED,
  ],
};
