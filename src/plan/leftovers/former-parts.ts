import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { OwnedResource } from "../../model/node/owned-resource.ts";
import { isStack } from "../../resources/compose/find-stack.ts";
import { formerFiles } from "../../resources/compose/release/former-files.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import { classifyOwnedResources, type OwnedClassification, type OwnedEntry } from "./classify-entries.ts";

/**
 * Releases the files that have left the source of a stack in one of the `changing` roles. They are removed with that
 * change, even if rollcall found them on the node, unless they were edited there.
 */
export function withFormerParts(
  reading: OwnedClassification,
  changing: readonly ApplicableUnit[],
  everyRole: readonly ApplicableUnit[],
  facts: NodeFacts,
): OwnedClassification {
  const parts = changing
    .flatMap(({ resources }) => resources)
    .filter(isStack)
    .flatMap((stack) => formerFiles(stack, facts).map((part) => ({ ...part, role: stack.role })));
  if (parts.length === 0) return reading;

  const listed = new Set(facts.owned.resources.map(({ removal }) => removal?.path));
  const unlisted = parts
    .filter(({ path }) => !listed.has(path))
    .map(
      ({ role, path }): OwnedResource => ({
        role,
        type: "file",
        id: `file:${path}`,
        removal: { path, state: "absent" },
        origin: "found",
      }),
    );

  const found = classifyOwnedResources(unlisted, everyRole).released.map(
    (entry): OwnedEntry => ({ ...entry, isUnlisted: true }),
  );
  const released = [...reading.released, ...found].map((entry): OwnedEntry => {
    const part = parts.find(({ path }) => path === entry.owned.removal?.path);
    if (part === undefined || entry.isPurged) return entry;
    return part.isEdited ? { ...entry, leftSource: "edited" } : { ...entry, leftSource: "unchanged", isPurged: true };
  });
  return { ...reading, released };
}
