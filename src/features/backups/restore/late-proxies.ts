import type { ObservedNode } from "../../../engine/node/observe-node.ts";
import { presentStack } from "../../../resources/compose/find-stack.ts";
import { needsOtherStacksToStart } from "../../../resources/compose/proxy/callers.ts";
import { backupOf } from "../../../units/node-data.ts";

/**
 * Lists the roles that a restore installs last, because their proxy exits if it cannot find a service of another stack.
 * A role that must come before others keeps its place.
 */
export function listLateProxies({ work: { roles }, facts }: ObservedNode): readonly string[] {
  const resources = roles.flatMap((role) => role.resources);
  const required = new Set(roles.flatMap(({ requires }) => requires));

  return roles
    .filter((role) => !required.has(role.name) && backupOf([role]) === null)
    .filter((role) =>
      role.resources
        .map(presentStack)
        .some((stack) => stack && !facts.stacks?.records.has(stack.name) && needsOtherStacksToStart(stack, resources)),
    )
    .map(({ unit }) => unit);
}
