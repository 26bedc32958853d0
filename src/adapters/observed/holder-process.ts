import { readlinkSync } from "node:fs";
import type { LockProcess } from "../../model/observed/lock-record.ts";
import { bootId, isProcessGone, isZombie, processStartTime } from "../files/process-start.ts";

/** Identifies this process so that others on this machine can check whether it is alive. Returns null without /proc. */
export function identifyOwnProcess(): LockProcess | null {
  const boot = bootId();
  const namespace = ownNamespace();
  const began = processStartTime(process.pid);
  return boot === null || namespace === null || began === null ? null : { boot, namespace, pid: process.pid, began };
}

/**
 * Returns true if the lock holder has certainly exited. This is only known for a process with the same boot ID and PID
 * namespace.
 */
export function isKnownDead(holder: LockProcess | null | undefined): boolean {
  if (holder === null || holder === undefined) return false;
  if (holder.boot !== bootId() || holder.namespace !== ownNamespace()) return false;
  if (isProcessGone(holder.pid)) return true;
  const began = processStartTime(holder.pid);
  return isZombie(holder.pid) || (began !== null && began !== holder.began);
}

/** Returns this process's PID namespace. Containers on one machine share a boot ID but not a PID namespace. */
function ownNamespace(): string | null {
  try {
    return readlinkSync("/proc/self/ns/pid");
  } catch {
    return null;
  }
}
