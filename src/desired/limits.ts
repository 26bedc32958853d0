import type { FileContent } from "../model/file-content.ts";

export const MIB = 1024 * 1024;

/** The largest file that a role or a parcel can ship, in bytes. */
export const MAX_FILE_BYTES = 1024 * MIB;

/** The most bytes of one role or parcel that cannot be streamed: small files, templates and unit files. */
export const MEMORY_LIMIT = 256 * MIB;

/** A file above the limit is refused, and must not be read first. */
export function digestWithinLimit(content: FileContent): string {
  return content.size > MAX_FILE_BYTES ? `${content.size} bytes` : content.sha256;
}
