import { isActive, type NodeWork } from "../../engine/node/node-work.ts";
import { type KeyRotation, rotateKey } from "../../engine/run/rotate-key.ts";
import { renderRotatedKey } from "../../render/run/rotated-key.ts";
import { pickJsonFields } from "../json/fields.ts";
import type { Ports, RunFactory } from "../ports.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../result.ts";
import { withFleetLock } from "../under-lock.ts";
import { type NodePorts, runOverNodes } from "./selected-fleet.ts";
import { WHOLE_FLEET } from "./selectors.ts";

export type RotateKeyPorts = NodePorts &
  Pick<Ports, "store"> & { /** Opens a run that uses the new key. */ readonly openNew: RunFactory };

/**
 * Runs `key rotate`. It exits with 1 if the first node rejects the new key, 2 if refused, and 4 if a later node fails,
 * in which case all nodes keep the old key too.
 */
export async function runRotateKey(
  ports: RotateKeyPorts,
  rotation: KeyRotation,
  holder: string,
): Promise<CommandResult> {
  return runOverNodes(ports, WHOLE_FLEET, EXIT.refused, async ({ works: all, run, state }) => {
    const works = all.filter(isActive);
    const declared = declaredKeys(works);
    if (declared !== null) return refused(declared, EXIT.refused);
    const request = { holder, runId: run.runId, takeOver: null };
    return withFleetLock(ports.store(state.fleet.observedBranch), request, async (lock) => {
      const renewed = { ...ports.openNew(run.parallel), lock };
      const nodes = await rotateKey(works, rotation, { old: { ...run, lock }, new: renewed });
      const open = nodes.filter((one) => one.state !== "rotated");
      const isStopped = open.length > 0 && nodes.length < works.length;
      return {
        exitCode: open.length === 0 ? EXIT.ok : isStopped ? EXIT.failed : EXIT.notObserved,
        document: {
          rotated: open.length === 0,
          nodes: nodes.map((node) => pickJsonFields(node, "node", "state", "message")),
        },
        text: () => renderRotatedKey(nodes, works.length),
      };
    });
  });
}

/** Refuses if a role manages the SSH user's authorized_keys, because the next run would undo the rotation. */
function declaredKeys(works: readonly NodeWork[]): Refusal | null {
  for (const { everyRole, target } of works)
    for (const { name, resources } of everyRole)
      if (resources.some(({ spec }) => "authorized_keys" in spec && "name" in spec && spec.name === target.user))
        return {
          code: "keys-declared",
          message: `role ${name} declares the authorized_keys of ${target.user}`,
          hint: "Add the new key there and merge. When it is applied everywhere, use the new key, and remove the old one there.",
        };
  return null;
}
