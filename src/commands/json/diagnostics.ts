import type { Diagnostic } from "../../kit/diagnostic.ts";
import { fields, type JsonObject } from "./fields.ts";

export function diagnosticJson(diagnostic: Diagnostic): JsonObject {
  return fields(diagnostic, "code", "severity", "file", "line", "column", "key", "message", "hint");
}
