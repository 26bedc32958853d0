import { secretInText } from "../../../model/secret/secret-in-text.ts";
import { isSuspectedSecret } from "../../machine/suspected-secrets.ts";
import type { AnsibleVariables } from "./inventory.ts";

/** Why a variable does not become text in a node's file: stable codes. */
export type NoTextReason = "secret" | "list" | "map" | "expression";

export type HostText = { readonly text: string } | { readonly reason: NoTextReason };

/** How far one variable may lead to another. */
const MAX_STEPS = 10;

/**
 * What a variable is for one host. `{{ other }}` is filled in as Ansible would; a filter or a condition is not carried out. What
 * a secret went into is one too.
 */
export function hostText(name: string, host: string, variables: AnsibleVariables, steps = 0): HostText {
  if (name === "inventory_hostname") return { text: host };
  if (name === "inventory_hostname_short") return { text: host.split(".")[0] ?? host };
  const value = variables.get(name);
  if (value === undefined || steps > MAX_STEPS) return { reason: "expression" };
  if (value.kind === "encrypted") return { reason: "secret" };
  if (value.kind !== "text") return { reason: value.kind };
  if (isSuspectedSecret(name, value.text)) return { reason: "secret" };
  const parts = value.text.split(/\{\{\s*([A-Za-z_]\w*)\s*\}\}/);
  // At odd places stand the names that were found.
  const filled = parts.map((part, index) =>
    index % 2 === 0 ? { text: part } : hostText(part, host, variables, steps + 1),
  );
  const reasons = filled.flatMap((part) => ("reason" in part ? part.reason : []));
  if (reasons.includes("secret")) return { reason: "secret" };
  const text = filled.map((part) => ("text" in part ? part.text : "")).join("");
  if (reasons.length > 0 || /\{[{%#]/.test(text)) return { reason: "expression" };
  return secretInText(`${name}=${text}`) === null && !isSuspectedSecret(name, text) ? { text } : { reason: "secret" };
}
