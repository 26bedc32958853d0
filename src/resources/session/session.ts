import * as z from "zod";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import {
  agentServiceName,
  RESERVED_TMUX_SESSION,
  TERMINALS_DIRECTORY,
  TERMINALS_SERVICE,
} from "../../model/node/terminals.ts";
import { absolutePath } from "../../model/scalar.ts";
import type { DeclaredResource, ObservedResourceState, ResourceFinding } from "../contract.ts";
import { serviceInterruptionOf } from "../due-restart.ts";
import { declaredPath } from "../paths/declared-path.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { compareTmuxServer } from "./holder-comparison.ts";
import { type ComparedSession, compareSession } from "./session-comparison.ts";
import { SESSION_DOCS } from "./session-docs.ts";
import { PRIVATE_DIRECTORIES } from "./session-guard.ts";

/** The declaration of an agent's tmux session, or of the tmux server if the name is {@link HOLDER}. */
export interface SessionSpec extends ComparedSession {
  readonly type: "session";
  /** The agent's launch command, which is empty for the tmux server's own session. */
  readonly command: string;
  readonly user: string;
}

const schema = z
  .strictObject({
    type: z.literal("session"),
    id: z.string().optional(),
    name: z.string().regex(/^[A-Za-z0-9_-]{1,64}$/),
    state: z.enum(["started", "stopped", "disabled"]).default("started"),
    fleet: z.string().default("").describe("Id of the fleet, which the session must have."),
    projection: z.string().default("").describe("Of the declaration that it must have been started with."),
    command: z.string().default("").describe("What its program is started with, for who reviews it."),
    user: z.string().default(""),
    home: absolutePath.default("/var/lib/rollcall-agents").describe("Where the agents' logins have their homes."),
  })
  .transform((written): SessionSpec => ({ ...written, id: written.id ?? `session:${written.name}` }));

/**
 * The `session` resource type, which checks what systemd cannot: that an agent's tmux session exists and belongs to
 * this fleet.
 */
export const session: ResourceType<SessionSpec> = {
  type: "session",
  summary: "A running agent, with the tmux session in which it is seen.",
  query:
    "systemctl show of the agents; sessions of their tmux server; lstat of the directories that only rollcall writes",
  docs: SESSION_DOCS,
  schema,
  state: ({ state }) => state,
  problems: () => [],
  needs: ({ state, user }) => (state === "started" ? { accounts: [user] } : {}),
  writes: () => [],
  assets: ({ name }) => [`session:${name}`],
  stands: () => false,
  removal: ({ name, state }) =>
    state === "started" && name !== RESERVED_TMUX_SESSION ? { name, state: "stopped" } : null,
  queries: ({ name, home }) => ({
    ...NO_QUERIES,
    terminals: true,
    units: [...new Set([serviceOf(name), TERMINALS_SERVICE])].map((unit) => ({ name: unit, user: null })),
    paths: [...PRIVATE_DIRECTORIES, TERMINALS_DIRECTORY, home].map((path) => ({ path, hash: false, entries: false })),
  }),
  observe: ({ spec }, facts) => observe(spec, facts),
  compare: ({ spec }, facts, context) =>
    spec.name === RESERVED_TMUX_SESSION ? compareTmuxServer(spec, facts) : compareSession(spec, facts, context),
  actions: (resource, finding) => singleAction(finding.verb, operations(resource, finding)),
  triggers: {
    causedBy: ({ spec, role }, other) =>
      spec.state === "started" &&
      spec.name !== RESERVED_TMUX_SESSION &&
      other.role === role &&
      declaredPath(other) !== null
        ? { unit: { name: serviceOf(spec.name), user: null }, how: "restart" }
        : null,
  },
  accounts: { user: ({ user }) => user },
  sequence: { guards: true },
  scripts: { runs: ({ command, user }) => (command === "" ? [] : [{ step: "apply", text: command, as: user }]) },
  disruption: { interrupts: serviceInterruptionOf },
};

function serviceOf(name: string): string {
  return name === RESERVED_TMUX_SESSION ? TERMINALS_SERVICE : agentServiceName(name);
}

function operations(
  { spec }: DeclaredResource<SessionSpec>,
  { verb, params }: ResourceFinding,
): readonly NodeOperation[] {
  const unit = { name: serviceOf(spec.name), user: null };
  if (verb === "stop") return [{ do: "stop-unit", unit }];
  if (params.reload === true) return [{ do: "reload-unit", unit }];
  return [
    { do: "restart-unit", unit },
    { do: "clear-pending", unit },
  ];
}

function observe({ name }: SessionSpec, { terminals, units }: NodeFacts): ObservedResourceState | null {
  const unit = units.get(serviceOf(name));
  if (terminals === null || unit === undefined) return { active: null };

  const own = terminals.sessions.find((session) => session.name === name);
  return {
    active: unit.activeState === "active",
    active_state: unit.activeState,
    server: terminals.server,
    session: own !== undefined,
    attached: own?.attached ?? 0,
    restarts: unit.restarts,
    ...(unit.result === "success" || unit.result === "" ? {} : { result: unit.result }),
  };
}
