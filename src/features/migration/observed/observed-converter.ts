import type { ObservedConverter } from "../../../ports/observed-converter.ts";
import type { Repository } from "../../../ports/repository.ts";
import { isLegacyState } from "../first-layout/legacy-format.ts";
import { isOlderFile } from "./older-files.ts";

/** Returns the converter for formats 1 to 7. Every command passes through it, so it loads its code only if that is needed. */
export function observedConverter(repository: Repository): ObservedConverter {
  return async (files) => {
    if (!files.paths.some((path) => isOlderFile(files, path))) return new Map();
    // Only `migrate` can convert the first layout, and other commands refuse it.
    if (isLegacyState(files)) return new Map();

    const { convertAndSettle } = await import("./convert-and-settle.ts");
    return convertAndSettle(files, repository);
  };
}
