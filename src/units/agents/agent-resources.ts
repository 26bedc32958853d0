import type { Agent, Fleet } from "../../desired/desired-state.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { ResourceTypeName } from "../../model/node/drift-item.ts";
import { agentServiceName, RESERVED_TMUX_SESSION, TERMINALS_SERVICE } from "../../model/node/terminals.ts";
import { textContent } from "../../model/text-content.ts";
import { ownerOf, unitId } from "../../model/unit.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { driftCode } from "./drift-code.ts";
import { agentUnit, renderAccountServiceUnit, TERMINALS_UNIT } from "./service-files.ts";
import { RELEASED_SESSION_SCRIPT, SESSION_PROGRAM, SESSION_SCRIPT } from "./session-script.ts";

/** What marks the sessions of a fleet without an id. */
export const UNNAMED_FLEET = "unnamed";

const UNITS = "/etc/systemd/system";

/** A resource as a manifest would declare it, with every scalar as a string. */
export type RawResource = Readonly<Record<string, unknown>> & { readonly type: ResourceTypeName };

/** Returns the resources for a node's tmux server and for everything else that its agents share. */
export function tmuxServerResources(fleet: Fleet): readonly RawResource[] {
  return [
    { type: "package", name: "tmux" },
    { type: "directory", path: "/etc/rollcall" },
    { type: "directory", path: "/etc/rollcall/agents", mode: "0700" },
    { type: "directory", path: SESSION_PROGRAM.slice(0, SESSION_PROGRAM.lastIndexOf("/")) },
    { type: "file", path: SESSION_PROGRAM, mode: "0755", content: RELEASED_SESSION_SCRIPT },
    { type: "file", path: `${UNITS}/rollcall-account@.service`, content: renderAccountServiceUnit(fleet.agents) },
    { type: "file", path: `${UNITS}/${TERMINALS_SERVICE}`, content: TERMINALS_UNIT },
    { type: "systemd_unit", name: TERMINALS_SERVICE, state: "started", enabled: "true" },
    sessionOf(RESERVED_TMUX_SESSION, "started", "", fleet),
  ];
}

/** Returns the environment file, service and session of one agent. A stopped agent keeps its files for inspection. */
export function agentResources(agent: Agent, fleet: Fleet): readonly RawResource[] {
  const { name } = agent;
  const runs = agent.enabled && agent.desiredState === "running";
  const file = `/etc/rollcall/agents/${name}.env.generated`;
  const projection = projectionOf(agent);
  const state = runs ? "started" : agent.enabled ? "stopped" : "disabled";

  return [
    { type: "env", path: file, mode: "0600", vars: variables(agent, projection, fleet) },
    {
      type: "file",
      path: `${UNITS}/${agentServiceName(name)}`,
      content: agentUnit(agent, agent.user ?? fleet.agents.user, file),
    },
    // Disable the service too, or a stopped or disabled agent would come back after a reboot.
    { type: "systemd_unit", name: agentServiceName(name), enabled: String(runs) },
    {
      ...sessionOf(name, state, projection, fleet),
      command: agent.launch.command,
      user: agent.user ?? fleet.agents.user,
    },
  ];
}

function sessionOf(name: string, state: string, projection: string, fleet: Fleet): RawResource {
  return { type: "session", name, state, projection, fleet: fleetId(fleet), home: fleet.agents.home };
}

/** Returns the fleet id that marks sessions, with a placeholder for a fleet that has none. */
function fleetId({ identity }: Fleet): string {
  return identity?.id ?? UNNAMED_FLEET;
}

/** Returns a digest of the settings that an agent is started with, excluding whether it should run. */
function projectionOf({ name, user, class: agentClass, runtime, provider, model, launch, env }: Agent): string {
  // The fields are listed because a new one with a default would restart every agent after an upgrade of rollcall.
  const { command, restart } = launch;
  const asked = { name, user, class: agentClass, runtime, provider, model, launch: { command, restart }, env };
  return sha256Hex(stableJson(asked)).slice(0, 12);
}

/** Returns an agent's environment. The session script removes the first three variables before it starts the agent. */
function variables(agent: Agent, projection: string, fleet: Fleet): RawResource["vars"] {
  const chosen = Object.entries({
    ROLLCALL_AGENT: agent.name,
    ROLLCALL_CLASS: agent.class,
    ROLLCALL_RUNTIME: agent.runtime,
    ROLLCALL_PROVIDER: agent.provider,
    ROLLCALL_MODEL: agent.model,
  }).filter(([, value]) => value !== null);
  return {
    ROLLCALL_FLEET: fleetId(fleet),
    ROLLCALL_PROJECTION: projection,
    ROLLCALL_COMMAND: agent.launch.command,
    ...Object.fromEntries(chosen),
    ...agent.env,
  };
}

/** Parses an agent's generated resources into declarations. `agent` is null for the tmux server. */
export function declareAgentResources(
  agent: Agent | null,
  resources: readonly RawResource[],
): readonly DeclaredResource[] {
  const role = ownerOf(unitId("agent", agent?.name ?? RESERVED_TMUX_SESSION));
  return resources.map((written) => ({
    role,
    spec: resourceType(written.type).schema.parse(written),
    content: typeof written.content === "string" ? contentOf(written.content) : null,
    codeOf: driftCode(written.type),
  }));
}

/**
 * Replaces the session script of earlier releases with its corrected version. The digest still uses the original, and
 * nodes that have it count as up to date, so upgrading rollcall causes no drift.
 */
function contentOf(text: string): FileContent {
  return text === RELEASED_SESSION_SCRIPT ? SESSION_CONTENT : textContent(text);
}

const SESSION_CONTENT: FileContent = {
  ...textContent(SESSION_SCRIPT),
  acceptedForms: [sha256Hex(RELEASED_SESSION_SCRIPT)],
};
