import type * as z from "zod";
import { parseJson } from "../../kit/parse-json.ts";
import { heartbeatsSchema, nodeReportSchema, nodeStateSchema, reconciledSchema } from "./node-record.ts";
import { FLEET_STATE_FILE, HEARTBEATS_FILE, nodeOfFile, nodeReleasesPath } from "./observed-layout.ts";
import { newerFormatReason } from "./stored-format.ts";

interface Files {
  read(path: string): string | undefined;
}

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
