import type { Verb } from "../model/node/drift-item.ts";
import type { Finding } from "./contract.ts";

/** Creates a finding for drift that `apply` repairs. Undefined parameters are omitted. */
export function drifted(verb: Verb, reasons: readonly string[], params: Finding["params"] = {}): Finding {
  const stated = Object.entries(params).filter(([, value]) => value !== undefined);
  return { verb, severity: "drift", reasons, params: Object.fromEntries(stated) };
}
