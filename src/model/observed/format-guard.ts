import type * as z from "zod";
import { parseJson } from "../../kit/parse-json.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { heartbeatsSchema, nodeReportSchema, nodeStateSchema, reconciledSchema } from "./node-record.ts";
import { FLEET_STATE_FILE, HEARTBEATS_FILE, nodeOfFile, nodeReleasesPath } from "./observed-layout.ts";
import { declaredFormat, newerFormatReason } from "./stored-format.ts";

interface Files {
  read(path: string): string | undefined;
}

/** New file contents, keyed by path. A null value deletes the file. */
type Writes = ReadonlyMap<string, string | null>;

/** Describes the first file of a newer build that forbids writing to `paths`, or returns null. */
export function describeNewerFormatFile(files: Files, paths: Iterable<string>): string | null {
  for (const path of new Set([FLEET_STATE_FILE, ...paths])) {
    const schema = schemaOf(path);
    const document = schema === null ? undefined : parseJson(files.read(path));
    if (document === undefined) continue;
    const reason = newerFormatReason(document, schema?.safeParse(document).error?.issues);
    if (reason !== null) return `${path}: ${reason}`;
  }
  return null;
}

function schemaOf(path: string): z.ZodType | null {
  if (path === FLEET_STATE_FILE) return reconciledSchema;
  if (path === HEARTBEATS_FILE) return heartbeatsSchema;

  const node = nodeOfFile(path);
  if (node === undefined || path === nodeReleasesPath(node)) return null;
  return path.startsWith("nodes/") && path.endsWith("/state.json") ? nodeStateSchema : nodeReportSchema;
}

/** Returns the format of the observed branch after `writes`, which is the highest format ever written to it. */
export function branchFormat(files: Files, writes: Writes): number {
  let format = declaredFormat(parseJson(files.read(FLEET_STATE_FILE)));
  for (const [path, text] of writes) {
    if (text === null || !/"v":(?! ?1\b)/.test(text)) continue;
    for (const document of path.endsWith(".jsonl") ? text.split("\n") : [text])
      format = Math.max(format, declaredFormat(parseJson(document)));
  }
  return format;
}

/** Declares the branch's format in fleet.json. Older builds check that file before a run, but skip events that they cannot read. */
export function withBranchFormat(files: Files, writes: Writes): Writes {
  const format = branchFormat(files, writes);
  const fleet = parseJson(writes.get(FLEET_STATE_FILE) ?? files.read(FLEET_STATE_FILE) ?? "{}");
  // A corrupt fleet.json already stops every build, and must stay untouched until an operator restores it.
  if (typeof fleet !== "object" || declaredFormat(fleet) === format) return writes;
  return new Map([...writes, [FLEET_STATE_FILE, `${stableJson({ ...fleet, v: format }, 1)}\n`]]);
}
