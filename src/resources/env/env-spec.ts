import type { PathSpec } from "../paths/path-owner.ts";
import type { EnvFormatName } from "./env-formats.ts";

export interface EnvSpec extends PathSpec {
  readonly type: "env";
  /** The variables in declaration order. A secret is given by reference, as in `{ secret_ref: "env:API_TOKEN" }`. */
  readonly vars: Readonly<Record<string, string | { readonly secret_ref: string }>>;
  readonly format?: EnvFormatName | undefined;
}

/** Returns the declaration if it is of this type. */
export function asEnv(spec: { readonly type: string }): EnvSpec | undefined {
  return spec.type === "env" ? (spec as EnvSpec) : undefined;
}
