import type { CompareContext } from "../contract.ts";
import { pathInside } from "../paths/canonical-path.ts";
import { declaredLinkTarget, declaredPath } from "../paths/declared-path.ts";

interface NeededPath {
  /** The path relative to the archive's directory, such as `.` or `./bin`. */
  readonly name: string;
  readonly isLinkTarget: boolean;
  readonly id: string;
}

/** Returns the paths in an archive's directory that other resources declare or depend on. */
export function pathsUsedByOtherResources(
  directory: string,
  id: string,
  context: CompareContext,
): readonly NeededPath[] {
  return (context.needs?.() ?? []).flatMap(({ kind, name, by }) => {
    const inside = kind === "path" ? pathInside(directory, name) : null;
    if (inside === null || (by.spec.id === id && declaredPath(by) === directory)) return [];
    return {
      name: inside === "" ? "." : `./${inside}`,
      isLinkTarget: declaredLinkTarget(by.spec) !== undefined && declaredPath(by) !== name,
      id: `${by.spec.id} of ${by.role}`,
    };
  });
}
