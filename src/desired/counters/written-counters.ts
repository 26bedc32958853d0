import { cached } from "../../kit/cached.ts";
import { type FileContent, firstBytesOf } from "../../model/file-content.ts";
import { positiveInteger } from "../../model/scalar.ts";
import { readYaml } from "../../model/yaml/read-yaml.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Counting } from "../../ports/file-converter.ts";
import { storedFiles } from "../current-files.ts";
import { FLEET_FILE } from "../layout.ts";

// Derived counters depend on these functions for every commit in history, so their results must never change. They use
// no schema, because later releases accept other keys.

export function hasDerivedCounters(files: DesiredFiles): boolean {
  return countingOf(files).mode === "derived";
}

export function countingOf(files: DesiredFiles | undefined): Counting {
  return readCounting(files && storedFiles(files).read(FLEET_FILE), files?.converter);
}

/** Reads how a fleet.yaml has its changes counted. */
export function readCounting(content: FileContent | undefined, converter: DesiredFiles["converter"]): Counting {
  if (content === undefined) return { mode: null, tracksBits: false };
  return converter?.readCounting(content) ?? { mode: readCounterMode(content), tracksBits: true };
}

function readCounterMode(content: FileContent): Counting["mode"] {
  const stated = readTopLevelValue(content, "counters");
  if (stated === "derived") return stated;

  const keys = readYaml(FLEET_FILE, content).source?.value;
  if (keys === undefined || !positiveInteger.safeParse(keys.generation).success) return null;
  if (stated === "written") return stated;

  const isMisspelled = stated !== undefined || Object.values(keys).includes("written");
  return isMisspelled ? null : "derived";
}

/** Reads the number that a manifest states, or 0 if it states none. */
export function readWrittenNumber(content: FileContent | undefined, key: "generation" | "version"): number {
  const value = content === undefined ? undefined : readTopLevelValue(content, key);
  return typeof value === "string" && /^[1-9][0-9]{0,14}$/.test(value) ? Number(value) : 0;
}

/** Matches a file whose first key starts a line, so that all of its top-level keys do. */
const BLOCK_MAP = /^(?:(?:#[^\n]*|---|)\r?\n)*\w+:/;

/** A file of this size has never been valid, and must not be read whole before it is refused. */
const MAX_READ_BYTES = 16 * 1024 * 1024;

const decoder = new TextDecoder();

/** Several keys of one fleet.yaml are read, for each view of its files. */
const texts = new WeakMap<FileContent, string>();

/** Reads a top-level key. The usual layout needs no YAML parser, which would be too slow for a long history. */
export function readTopLevelValue(content: FileContent, key: string): unknown {
  const text = cached(texts, content, () =>
    decoder.decode(content.size > MAX_READ_BYTES ? firstBytesOf(content, MAX_READ_BYTES) : content.bytes()),
  );
  if (BLOCK_MAP.test(text)) {
    const plain = new RegExp(`^${key}: +(\\w+)(?: +#.*| *)$`, "m").exec(text)?.[1];
    if (plain !== undefined) return plain;
    if (!text.startsWith(key) && !text.includes(`\n${key}`) && !/^["'?]/m.test(text)) return undefined;
  }
  return readYaml(FLEET_FILE, content).source?.value[key];
}
