import { randomBytes } from "node:crypto";
import * as z from "zod";
import { type LockHolder, type LockRecord, lockRecordSchema } from "../../model/observed/lock-record.ts";
import { STORED_FORMAT } from "../../model/observed/stored-format.ts";
import type { LockRequest } from "../../ports/observed-store.ts";
import { commitText } from "../git/git-objects.ts";
import type { NewCommit } from "./build-commits.ts";
import { identifyOwnProcess } from "./holder-process.ts";

/** The parsed content of the `observed-lock` branch. */
export type ObservedLock =
  | { readonly kind: "absent" }
  | { readonly kind: "record"; readonly record: LockRecord }
  /** The lock was edited by hand or written by a newer rollcall. `epoch` is 0 if it cannot be recovered. */
  | { readonly kind: "damaged"; readonly epoch: number };

/** Reads the lock record, which is stored as the message of a commit with no files and no parents. */
export async function readLock(directory: string, commit: string | null): Promise<ObservedLock> {
  if (commit === null) return { kind: "absent" };
  const text = (await commitText(directory, commit)).toString("utf8");
  const json = jsonOf(text.slice(text.indexOf("\n\n") + 2));
  const parsed = lockRecordSchema.safeParse(json);
  if (parsed.success) return { kind: "record", record: parsed.data };
  const epoch = z.object({ epoch: z.int().min(1) }).safeParse(json);
  return { kind: "damaged", epoch: epoch.success ? epoch.data.epoch : 0 };
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

export function lockCommit(record: LockRecord, at: Date): NewCommit {
  return { message: `${JSON.stringify(record, null, 2)}\n`, at, parent: null, tree: "empty", writes: new Map() };
}

export function newLock(request: LockRequest, epoch: number, now: Date, takenOver: string | null): LockRecord {
  return {
    v: STORED_FORMAT,
    epoch,
    holder: request.holder.slice(0, 200),
    run_id: request.runId,
    taken_at: now.toISOString(),
    expires_at: leaseExpiry(now, request.leaseMs),
    taken_over: takenOver?.slice(0, 4000) ?? null,
    token: randomBytes(12).toString("hex"),
    serial: 0,
    process: identifyOwnProcess(),
  };
}

export function leaseExpiry(now: Date, leaseMs: number): string {
  return new Date(now.getTime() + leaseMs).toISOString();
}

/** Returns the holder of the lock, or null if the lock is free. */
export function lockHolder(seen: ObservedLock): LockHolder | null {
  if (seen.kind === "damaged") return { runId: "", until: "" };
  if (seen.kind === "absent" || seen.record.holder === null) return null;
  return { runId: seen.record.run_id, until: seen.record.expires_at };
}

export function epochOf(seen: ObservedLock): number {
  if (seen.kind === "absent") return 0;
  return seen.kind === "record" ? seen.record.epoch : seen.epoch;
}

/** Returns a short, human-readable description of the lock's holder. */
export function describeLockHolder(seen: ObservedLock): string {
  if (seen.kind === "absent") return "nobody, its branch was deleted";
  if (seen.kind === "damaged") return "unknown, the lock's record cannot be read";
  const { holder, run_id, taken_at } = seen.record;
  return holder === null ? `none, it was freed after run ${run_id}` : `${holder} (run ${run_id}, since ${taken_at})`;
}
