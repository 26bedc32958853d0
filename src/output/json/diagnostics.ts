import type { Diagnostic } from "../../kit/diagnostic.ts";
import { type JsonObject, pickJsonFields } from "./fields.ts";

export function diagnosticJson(diagnostic: Diagnostic): JsonObject {
  return pickJsonFields(diagnostic, "code", "severity", "file", "line", "column", "key", "message", "hint");
}
