/**
 * The oldest version whose workflows have today's jobs and flags. In an older file, a merge would take rollcall's own
 * outdated lines for the user's edits, and keep them.
 */
export const OLDEST_MERGEABLE_WORKFLOWS = "0.9.0";
