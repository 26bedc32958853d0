// The last result of each file is stored outside the checkout, so that a fresh clone knows what has failed.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";

export interface LastResult {
  /** Identifies the content of the working tree that was tested. */
  readonly tree: string;
  readonly hasPassed: boolean;
  /** CPU seconds, which are measured only on Linux. */
  readonly cost?: number;
}

/** A file has more cases in the deep tier, so its result there is stored under another name. */
export function deepNameOf(file: string): string {
  return `deep/${file}`;
}

function pathOf(file: string): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "rollcall-tests", `${file}.json`);
}

export function readLastResult(file: string): LastResult | undefined {
  try {
    return JSON.parse(readFileSync(pathOf(file), "utf8"));
  } catch {
    // The file has never run, or its run was killed while it stored the result.
    return undefined;
  }
}

export function writeLastResult(file: string, result: LastResult): void {
  try {
    mkdirSync(dirname(pathOf(file)), { recursive: true });
    writeFileSync(pathOf(file), JSON.stringify(result));
  } catch (error) {
    // The tests also run for an account without a writable home.
    if (error.code !== "EACCES" && error.code !== "EROFS") throw error;
  }
}
