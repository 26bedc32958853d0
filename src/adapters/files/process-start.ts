import { readFileSync } from "node:fs";

/** Returns the kernel's boot ID, or null on systems without /proc. */
export function bootId(): string | null {
  try {
    return readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  } catch {
    return null;
  }
}

/**
 * Returns the start time of a process in clock ticks since boot (field 22 in proc(5)), or null if it cannot be read.
 */
export function processStartTime(pid: number): string | null {
  return statusOf(pid)?.[19] ?? null;
}

/** Returns true if no process has this PID. */
export function isProcessGone(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
}

/**
 * Returns true if the process has exited but was not reaped. In a container without an init, zombies remain forever.
 */
export function isZombie(pid: number): boolean {
  return ["Z", "X"].includes(statusOf(pid)?.[0] ?? "");
}

/** Returns the fields of /proc/PID/stat from the third onward. The second is skipped because it may contain spaces. */
function statusOf(pid: number): string[] | null {
  try {
    const status = readFileSync(`/proc/${pid}/stat`, "utf8");
    return status.slice(status.lastIndexOf(")") + 2).split(" ");
  } catch {
    return null;
  }
}
