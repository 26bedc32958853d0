import { randomBytes } from "node:crypto";
import { link, mkdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { EditorBusy } from "../../ports/desired-editor.ts";
import { gitDirectoryOf } from "../git/git-directory.ts";
import { bootId, isProcessGone, processStartTime } from "./process-start.ts";

interface Holder {
  readonly pid: number;
  readonly host: string;
  /** The start time of the process, or null if it is unavailable. It detects a reused PID. */
  readonly began: string | null;
  /** A random value that identifies this acquisition of the lock. */
  readonly token: string;
}

const LOCK = "rollcall-edit.lock";

/** The age in milliseconds at which an interrupted lock takeover is discarded. A takeover normally takes under 1 ms. */
const TAKEOVER_LIMIT = 60_000;

/**
 * Acquires the lock for editing a working tree. The lock file names its holder and is created atomically with a hard
 * link. A dead holder on this machine is replaced. A holder on another machine cannot be checked, so the user must
 * decide.
 */
export async function takeEditLock(
  root: string,
  timeoutMs: number,
): Promise<{ release(): Promise<void> } | EditorBusy> {
  const path = lockPath(root);
  await mkdir(dirname(path), { recursive: true });

  const own: Holder = {
    pid: process.pid,
    host: hostname(),
    began: beginOf(process.pid),
    token: randomBytes(8).toString("hex"),
  };

  const ticket = `${path}.${own.token}`;
  try {
    await writeFile(ticket, JSON.stringify(own), { flag: "wx" });
    for (const end = performance.now() + timeoutMs; ;) {
      if (await linked(ticket, path)) return { release: () => release(path, own) };
      const holder = await holderOf(path);
      if (holder !== null && isDead(holder)) await takeOver(ticket, path, holder);
      else if (performance.now() > end) return busy(path, holder);
      else await delay(5 + Math.random() * 20);
    }
  } finally {
    await rm(ticket, { force: true });
  }
}

/**
 * Removes the lock of a dead process. A second lock serializes the removal, because otherwise a slower process could
 * delete the lock that a faster one has just acquired.
 */
async function takeOver(ticket: string, path: string, dead: Holder): Promise<void> {
  const breaking = `${path}.takeover`;
  if (!(await linked(ticket, breaking))) {
    const age = Date.now() - ((await stat(breaking).catch(() => null))?.ctimeMs ?? Date.now());
    if (age > TAKEOVER_LIMIT) await rm(breaking, { force: true });
    else await delay(5 + Math.random() * 20);
    return;
  }

  try {
    await release(path, dead);
    await rm(`${path}.${dead.token}`, { force: true });
  } finally {
    await rm(breaking, { force: true });
  }
}

/**
 * Returns the path of the lock file: inside the git directory, or in the fleet's root if there is no git repository.
 */
function lockPath(root: string): string {
  const git = gitDirectoryOf(root);
  return git === null ? join(root, `.${LOCK}`) : join(git, LOCK);
}

async function release(path: string, holder: Holder): Promise<void> {
  if ((await holderOf(path))?.token === holder.token) await rm(path, { force: true });
}

async function linked(from: string, to: string): Promise<boolean> {
  try {
    await link(from, to);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

/** Returns the holder of the lock, or null if the lock file is missing or invalid. */
async function holderOf(path: string): Promise<Holder | null> {
  try {
    return JSON.parse(await readFile(path, "utf8")) as Holder;
  } catch {
    return null;
  }
}

function isDead({ pid, host, began }: Holder): boolean {
  if (host !== hostname()) return false;
  return isProcessGone(pid) || (began !== null && beginOf(pid) !== began);
}

/** Returns the boot ID and start time of a process, or null on systems without /proc. */
function beginOf(pid: number): string | null {
  const boot = bootId();
  const begin = processStartTime(pid);
  return boot === null || begin === null ? null : `${boot}/${begin}`;
}

function busy(path: string, holder: Holder | null): EditorBusy {
  const who = holder === null ? "somebody" : `process ${holder.pid} on ${holder.host}`;
  return {
    kind: "busy",
    message: `${who} is editing this repository`,
    hint: `wait for it; if that process no longer exists, remove ${path}`,
  };
}
