/** Matches the errors with which Node.js, the C library and git report a full disk or an exhausted quota. */
export const DISK_FULL = /\b(ENOSPC|EDQUOT)\b|no space left on device|disk quota exceeded|out of diskspace/i;

export const DISK_FULL_HINT = "free disk space on this machine, then run the command again";
