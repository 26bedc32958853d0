import type * as z from "zod";
import { parseJson } from "../../kit/parse-json.ts";
import { dataLedgerSchema } from "./data-ledger.ts";
import {
  heartbeatsSchema,
  nodeReportSchema,
  nodeStateSchema,
  nodeTableSchema,
  reconciledSchema,
} from "./node-record.ts";
import {
  DATA_LEDGER_FILE,
  FLEET_STATE_FILE,
  HEARTBEATS_FILE,
  nodeOfFile,
  PROXIES_FILE,
  STACKS_FILE,
  UPDATES_FILE,
} from "./observed-layout.ts";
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

const SCHEMAS: ReadonlyMap<string, z.ZodType> = new Map<string, z.ZodType>([
  [FLEET_STATE_FILE, reconciledSchema],
  [DATA_LEDGER_FILE, dataLedgerSchema],
  [HEARTBEATS_FILE, heartbeatsSchema],
  [UPDATES_FILE, nodeTableSchema],
  [PROXIES_FILE, nodeTableSchema],
  [STACKS_FILE, nodeTableSchema],
]);

function schemaOf(path: string): z.ZodType | null {
  if (nodeOfFile(path) === undefined) return SCHEMAS.get(path) ?? null;
  return path.startsWith("nodes/") && path.endsWith("/state.json") ? nodeStateSchema : nodeReportSchema;
}
