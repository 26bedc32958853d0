import { cached } from "../kit/cached.ts";
import { isShippedByRole } from "../model/desired-paths.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";
import { countingOf } from "./counters/written-counters.ts";
import { digestWithinLimit } from "./limits.ts";

const tracking = new WeakMap<DesiredFiles, boolean>();

/** Returns whether executable bits enter digests. A converter may deny that, because the digest of a commit must never change. */
export function tracksExecutableBits(files: DesiredFiles): boolean {
  return cached(tracking, files, () => countingOf(files).tracksBits);
}

/** Returns the digest of a file's content, with its executable bit if that is tracked. */
export function fileDigest(files: DesiredFiles, path: string): string | undefined {
  const content = files.read(path);
  const digest = content && digestWithinLimit(content);
  return tracksExecutableBits(files) && content?.isExecutable ? `${digest}+x` : digest;
}

/** Returns the paths that both sets of files have, with different executable bits. */
export function changedBits(base: DesiredFiles, head: DesiredFiles): readonly string[] {
  return head.paths.filter(isShippedByRole).filter((path) => {
    const before = base.read(path);
    return before !== undefined && !before.isExecutable !== !head.read(path)?.isExecutable;
  });
}
