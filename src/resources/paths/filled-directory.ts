import type { NodeEffect } from "../../model/node/node-effect.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { CompareContext, Finding } from "../contract.ts";
import { unsatisfiable } from "../unsatisfiable.ts";
import { declaredPath, isDeclaredPresent } from "./declared-path.ts";
import type { StatedAttributes } from "./path-comparison.ts";
import { differingStated, missingFolder } from "./path-comparison.ts";
import { setAttributes } from "./tree-operations.ts";

/** A directory that an archive or a checkout fills. Attributes that are not stated are not managed. */
interface FilledDirectory extends StatedAttributes {
  readonly path: string;
}

export function directoryObstacle(path: string, facts: NodeFacts, context: CompareContext): Finding | null {
  const found = facts.paths.get(path)?.found;
  if (found === undefined) return unsatisfiable("not-observed");
  if (found === null) return missingFolder(path, facts, context);
  if (found.type === "link") return unsatisfiable("link-in-the-way");
  return found.type === "directory" ? null : unsatisfiable("special-in-the-way");
}

/** Creates the directory, or gives it the stated attributes. `ownsContent`: a new owner also gets all that is in it. */
export function prepareDirectory(
  record: FilledDirectory,
  ownsContent: boolean,
  facts: NodeFacts,
): readonly NodeEffect[] {
  const { path } = record;
  const found = facts.paths.get(path)?.found ?? null;
  if (found !== null && differingStated(record, found).length === 0) return [];
  const { mode = found?.mode ?? "0755", owner = found?.owner ?? "root", group = found?.group ?? "root" } = record;
  const content =
    found !== null && ownsContent ? [setAttributes({ path, owner: record.owner, group: record.group })] : [];
  return [...content, { do: "make-directory", path, mode, owner, group }];
}

/** Leaves out the paths that another resource overrides, edits or removes: those differences are intended. */
export function undeclared(paths: readonly string[], { everyResource = [] }: CompareContext): readonly string[] {
  const declared = new Set(
    everyResource
      .filter(
        (one) => one.content !== null || !isDeclaredPresent(one) || "target" in one.record || "vars" in one.record,
      )
      .map(declaredPath),
  );
  return paths.filter((path) => !declared.has(path));
}
