import type { Verb } from "../model/node/drift-item.ts";
import type { Finding } from "./contract.ts";

/** A difference that `apply` repairs. Parameters without a value are left out. */
export function drifted(verb: Verb, reasons: readonly string[], params: Finding["params"] = {}): Finding {
  const stated = Object.entries(params).filter(([, value]) => value !== undefined);
  return { verb, severity: "drift", reasons, params: Object.fromEntries(stated) };
}
