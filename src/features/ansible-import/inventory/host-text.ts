import { secretInText } from "../../../model/secret/secret-in-text.ts";
import { isSuspectedSecret } from "../suspected-secrets.ts";
import type { AnsibleVariables } from "./inventory.ts";

/** A stable code for why an Ansible variable cannot be imported as a string. */
export type UnresolvedVariableReason = "secret" | "list" | "map" | "expression";

export type ResolvedHostVariable = { readonly text: string } | { readonly reason: UnresolvedVariableReason };

/** The maximum depth of references from one variable to another. */
const MAX_STEPS = 10;

/**
 * Resolves a host's variable to a string, substituting plain `{{ name }}` references. Filters and conditions are not
 * evaluated, and a value built from a secret counts as a secret.
 */
export function resolveHostVariable(
  name: string,
  host: string,
  variables: AnsibleVariables,
  steps = 0,
): ResolvedHostVariable {
  if (name === "inventory_hostname") return { text: host };
  if (name === "inventory_hostname_short") return { text: host.split(".")[0] ?? host };

  const value = variables.get(name);
  if (value === undefined || steps > MAX_STEPS) return { reason: "expression" };
  if (value.kind === "encrypted") return { reason: "secret" };
  if (value.kind !== "text") return { reason: value.kind };
  if (isSuspectedSecret(name, value.text)) return { reason: "secret" };

  const parts = value.text.split(/\{\{\s*([A-Za-z_]\w*)\s*\}\}/);
  // `split` puts the captured variable names at the odd indexes.
  const filled = parts.map((part, index) =>
    index % 2 === 0 ? { text: part } : resolveHostVariable(part, host, variables, steps + 1),
  );
  const reasons = filled.flatMap((part) => ("reason" in part ? part.reason : []));
  if (reasons.includes("secret")) return { reason: "secret" };

  const text = filled.map((part) => ("text" in part ? part.text : "")).join("");
  if (reasons.length > 0 || /\{[{%#]/.test(text)) return { reason: "expression" };
  return secretInText(`${name}=${text}`) === null && !isSuspectedSecret(name, text) ? { text } : { reason: "secret" };
}
