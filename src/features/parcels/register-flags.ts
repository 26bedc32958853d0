import type { Authorship } from "../../desired/edit/node-statements.ts";
import type { RegisterRequest } from "./register.ts";

/** The command-line options of `register`. */
export interface RegisterFlags {
  readonly generation?: number | null;
  readonly key?: string;
  readonly canary?: string;
  readonly concurrent?: boolean;
  readonly risk?: "risky" | "safe";
  /** The override flags that were given, as in `RegistrationGate.overrideFlag`. */
  readonly allowed?: readonly string[];
  readonly reason?: string;
}

export function registrationOptions(id: string, flags: RegisterFlags, speaker: Authorship): RegisterRequest {
  const {
    generation = null,
    key = null,
    canary = null,
    concurrent = null,
    risk = null,
    allowed = [],
    reason = "",
  } = flags;
  return { ...speaker, id, generation, key, canary, concurrent, risk, allowed, reason: reason.trim() };
}
