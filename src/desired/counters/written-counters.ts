import type { FileContent } from "../../model/file-content.ts";
import { positiveInteger } from "../../model/scalar.ts";
import { readYaml } from "../../model/yaml/read-yaml.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { FLEET_FILE } from "../layout.ts";

// Derived counters depend on these functions for every commit in history, so their results must never change. They use
// no schema, because later releases accept other keys.

export function hasDerivedCounters(files: DesiredFiles): boolean {
  return readCounterMode(files.read(FLEET_FILE)) === "derived";
}

/**
 * Reads the `counters` setting from a fleet.yaml. Returns null if the file is too broken to tell, because a typo must
 * not restart the count.
 */
export function readCounterMode(content: FileContent | undefined): "derived" | "written" | null {
  if (content === undefined) return null;
  if (readTopLevelValue(content, "counters") === "derived") return "derived";
  const keys = readYaml(FLEET_FILE, content).source?.value;
  if (keys === undefined || Object.values(keys).includes("derived")) return null;
  const isWritten = (keys.counters ?? "written") === "written" && positiveInteger.safeParse(keys.generation).success;
  return isWritten ? "written" : null;
}

/** Returns whether a fleet.yaml has `executable_bits: tracked`. */
export function readTracksBits(content: FileContent | undefined): boolean {
  return content !== undefined && readTopLevelValue(content, "executable_bits") === "tracked";
}

/** Reads the number that a manifest states, or 0 if it states none. */
export function readWrittenNumber(content: FileContent | undefined, key: keyof typeof PLAIN_LINES): number {
  const value = content === undefined ? undefined : readTopLevelValue(content, key);
  return typeof value === "string" && /^[1-9][0-9]{0,14}$/.test(value) ? Number(value) : 0;
}

const PLAIN_LINES = {
  counters: /^counters: +(\w+)(?: +#.*| *)$/m,
  executable_bits: /^executable_bits: +(\w+)(?: +#.*| *)$/m,
  generation: /^generation: +(\w+)(?: +#.*| *)$/m,
  version: /^version: +(\w+)(?: +#.*| *)$/m,
};

/** Matches a file whose first key starts a line, so that all of its top-level keys do. */
const BLOCK_MAP = /^(?:(?:#[^\n]*|---|)\r?\n)*\w+:/;

const decoder = new TextDecoder();

/** Reads a top-level key. The usual layout needs no YAML parser, which would be too slow for a long history. */
function readTopLevelValue(content: FileContent, key: keyof typeof PLAIN_LINES): unknown {
  const text = decoder.decode(content.bytes());
  if (BLOCK_MAP.test(text)) {
    const plain = PLAIN_LINES[key].exec(text)?.[1];
    if (plain !== undefined) return plain;
    if (!text.startsWith(key) && !text.includes(`\n${key}`) && !/^["'?]/m.test(text)) return undefined;
  }
  return readYaml(FLEET_FILE, content).source?.value[key];
}
