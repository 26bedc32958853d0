import { isActive, type NodeWork } from "../../../engine/node/node-work.ts";
import { pickJsonFields } from "../../../output/json/fields.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { isDeclaredPresent } from "../../../resources/paths/declared-path.ts";
import { asUser } from "../../../resources/user/user-spec.ts";
import type { Ports, RunFactory } from "../../../workspace/ports.ts";
import { type NodePorts, runOverNodes } from "../../../workspace/selected-fleet.ts";
import { WHOLE_FLEET } from "../../../workspace/selectors.ts";
import { withFleetLock } from "../../../workspace/under-lock.ts";
import { renderRotatedKey } from "./render-rotated-key.ts";
import { type KeyRotation, rotateKey } from "./rotate-node-key.ts";

/** The size of the largest file that is searched for a key. Larger files are programs or data. */
const MAX_KEY_FILE_BYTES = 4 * 1024 * 1024;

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
    const declared = declaredKeys(works, rotation);
    if (declared !== null) return refused(declared, EXIT.refused);

    const request = { holder, runId: run.runId, takeOver: null };
    return withFleetLock(ports.store(state.fleet.observedBranch), request, async (lock) => {
      const renewed = { ...ports.openNew(run.parallel), lock };
      const nodes = await rotateKey(works, rotation, { old: { ...run, lock }, new: renewed });
      const open = nodes.filter((node) => node.state !== "rotated");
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

/** Refuses if a role declares the SSH user's keys or an old key, because the next run would undo the rotation. */
function declaredKeys(works: readonly NodeWork[], { removed }: KeyRotation): Refusal | null {
  const hint =
    "Add the new key there and merge. When it is applied everywhere, use the new key, and remove the old one there.";
  const scanned = new Set<DeclaredResource>();
  for (const { everyRole, target } of works)
    for (const resource of everyRole.flatMap(({ resources }) => resources)) {
      const { role, spec } = resource;
      const account = asUser(spec);
      if (account?.authorized_keys !== undefined && account.name === target.user)
        return { code: "keys-declared", message: `role ${role} declares the authorized_keys of ${target.user}`, hint };
      if (!scanned.has(resource) && containsKey(resource, removed))
        return {
          code: "keys-declared",
          message: `role ${role} declares the old key in ${spec.id}`,
          hint,
        };

      scanned.add(resource);
    }
  return null;
}

export function containsKey(resource: DeclaredResource, keys: readonly string[]): boolean {
  const { spec, content } = resource;
  if (!isDeclaredPresent(resource)) return false;
  const text = content === null || content.size > MAX_KEY_FILE_BYTES ? "" : new TextDecoder().decode(content.bytes());
  return keys.some((key) => text.includes(key) || JSON.stringify(spec).includes(key));
}
