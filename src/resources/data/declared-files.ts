import { isWithin } from "../../kit/paths.ts";
import type { DeclaredResource } from "../contract.ts";
import { declaredPath, isDeclaredPresent } from "../paths/declared-path.ts";

/** Returns the files in these directories whose whole content a role enforces. Git restores those, and they may hold secrets. */
export function declaredFilesIn(
  directories: readonly string[],
  resources: readonly DeclaredResource[],
): readonly string[] {
  return resources.flatMap((one) => {
    const { spec, content } = one;
    const path = declaredPath(one);
    if (path === null || !directories.some((directory) => isWithin(path, directory))) return [];
    const isWhole = spec.type === "env" || (spec.type === "file" && content !== null);
    return isWhole && !("create_only" in spec && spec.create_only) && isDeclaredPresent(one) ? path : [];
  });
}
