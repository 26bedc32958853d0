import { cached } from "../kit/cached.ts";
import { RefusedError } from "../kit/expected-error.ts";
import { formatCommand } from "../model/next-step.ts";
import type { DesiredFiles } from "../ports/desired-files.ts";

/** The version of the fleet's files that the core reads and writes. */
export const FILES_VERSION = 3;

const views = new WeakMap<DesiredFiles, DesiredFiles>();

/** Returns the files as the current version states them. They are for loading: an edit starts from the stored ones. */
export function currentFiles(files: DesiredFiles): DesiredFiles {
  if (files.conversion !== undefined) return files;

  return cached(views, files, () => {
    const conversion = files.converter?.convert(files) ?? null;
    if (conversion === null) return files;

    const { read, isWholeFleet, roleOf } = conversion;
    return { ...files, read, conversion: { isWholeFleet, roleOf, stored: files } };
  });
}

/** Returns the files as git or the working tree has them. */
export function storedFiles(files: DesiredFiles): DesiredFiles {
  return files.conversion?.stored ?? files;
}

/** Returns whether the fleet has yet to run `migrate`, so that text in the current language cannot be added to it. */
export function needsMigration(files: DesiredFiles): boolean {
  return currentFiles(files).conversion?.isWholeFleet === true;
}

export function requireMigrated(files: DesiredFiles): void {
  if (!needsMigration(files)) return;

  throw new RefusedError({
    code: "migration-needed",
    message: `this writes roles for version ${FILES_VERSION} of the fleet's files, and the fleet has an earlier one`,
    hint: formatCommand("migrate"),
  });
}
