import type { NodeOutcome } from "../../../src/model/node/node-outcome.ts";
import { nameOf } from "./world/kind.ts";
import { isHealthy, wreckKey } from "./world/programs.ts";
import type { World } from "./world/world.ts";

/** Returns the `node role` pairs whose health check would pass now. */
export function healthyRoles({ declared, nodes }: World): ReadonlySet<string> {
  if (!declared.options.includes("healthy")) return new Set();
  const roles = Object.keys(declared.roles);
  const isPaired = declared.options.includes("paired");
  return new Set(
    [...nodes].flatMap(([node, machine]) =>
      roles.flatMap((role) =>
        isHealthy(machine, role, isPaired && role === "b" ? "a" : role) ? `${node} ${role}` : [],
      ),
    ),
  );
}

/**
 * Checks that the last command says `rolled-back` only of nodes that are as healthy as before it, and "still unhealthy"
 * only of nodes that are unhealthy.
 */
export function dishonestRollbacks(world: World, before: ReadonlySet<string>): string[] {
  const { outcomes = [] } = (world.told.result?.document ?? {}) as { outcomes?: (NodeOutcome & { unit?: string })[] };
  const now = healthyRoles(world);
  const roles = Object.keys(world.declared.roles);
  return outcomes.flatMap(({ node, unit, outcome, message }) => {
    const unhealthy = roles.filter((role) => !now.has(`${node} ${role}`));
    const lost = unhealthy.filter((role) => before.has(`${node} ${role}`) && (!unit || role === nameOf(unit)));
    if (outcome === "rolled-back" && lost.length > 0) return `rolled back, and ${lost} is still unhealthy on ${node}`;
    const isAlarm = outcome === "failed-rollback" && message.startsWith("restored, still unhealthy");
    return isAlarm && unhealthy.length === 0 ? `called unhealthy after its rollback, and ${node} is healthy` : [];
  });
}

/** What a `wrecks` version has damaged recovers before the next command, as if someone had repaired it. */
export function repairWrecks({ declared, nodes }: World): void {
  for (const { values } of nodes.values())
    for (const role of Object.keys(declared.roles)) values.delete(wreckKey(role));
}
