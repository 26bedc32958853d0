import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { OwnedResource } from "../../model/node/owned-resource.ts";
import { RESERVED_TMUX_SESSION } from "../../model/node/terminals.ts";
import { ownerOf, unitId } from "../../model/unit.ts";
import { UNNAMED_FLEET } from "./agent-resources.ts";

const SERVER = ownerOf(unitId("agent", RESERVED_TMUX_SESSION));

export function belongsToTmuxServer({ role }: Pick<OwnedResource, "role">): boolean {
  return role === SERVER;
}

/**
 * Keeps the tmux server after a node's last agent, while it has a session that no agent started. Stopping the server
 * would end that session.
 */
export function sparingUnmanagedSessions(
  owned: readonly OwnedResource[],
  declared: readonly { readonly name: string }[],
  { terminals }: NodeFacts,
  fleet: string | undefined,
): readonly OwnedResource[] {
  const isInUse = terminals?.sessions.some(
    (session) => session.name !== RESERVED_TMUX_SESSION && session.fleet !== (fleet ?? UNNAMED_FLEET),
  );
  if (!isInUse || declared.some(({ name }) => name === SERVER)) return owned;
  // Nothing is removed that an agent has only found.
  return owned.map((resource) => (belongsToTmuxServer(resource) ? { ...resource, origin: "found" } : resource));
}
