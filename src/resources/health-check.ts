import { sha256Hex } from "../kit/digest.ts";
import { stableJson } from "../kit/stable-json.ts";
import type { CheckQuery } from "../model/node/node-query.ts";
import { mayHideFailure } from "../shell/strict-script.ts";
import { type BuiltinCheck, verificationOf } from "./procedure/verify.ts";

/**
 * One entry of a role's `health` list. It is checked like a resource, after the role's resources, but has no actions.
 */
export interface HealthSpec {
  readonly type: "health";
  /** An id derived from the check's text, so that the role's last result shows which checks are new. */
  readonly id: string;
  readonly check: string | BuiltinCheck;
}

const ID_LENGTH = 80;

export function healthSpec(check: HealthSpec["check"]): HealthSpec {
  const full =
    typeof check === "string"
      ? check
      : Object.entries(check)
          .map(([form, value]) => `${form} ${typeof value === "string" ? value : stableJson(value)}`)
          .join();

  const short = full
    .replace(/[\s\p{Cc}]+/gu, " ")
    .slice(0, ID_LENGTH)
    .trim();
  return { type: "health", id: `health:${short === full ? full : `${short} (${sha256Hex(full).slice(0, 8)})`}`, check };
}

export function isHealthCheck(spec: { readonly type: string }): spec is HealthSpec {
  return spec.type === "health";
}

/** Returns a health check as a shell command, so that the node can retry it on its own until it passes. */
export function healthCommand({ check }: HealthSpec): string {
  return verificationOf(check).run;
}

export function healthQuery(spec: HealthSpec): CheckQuery {
  const step = { run: healthCommand(spec), shell: "sh", runAs: null, parcel: "", node: "", payload: null } as const;
  const isStrict = typeof spec.check === "string" && mayHideFailure(spec.check, "command");
  return { key: spec.id, step: isStrict ? { ...step, stopsAt: "command" } : step, isHealth: true };
}
