// Generated from the stored schemas by `npm run schemas`.

/** The newest stored format that this build reads and writes, in git and on nodes. */
export const NEWEST_FORMAT = 7;
