import { formatCommand } from "../../model/next-step.ts";
import type { TemplateValue } from "../../templates/jinja/value.ts";

/** Returns the hint for a missing variable that other nodes have as a generated secret or its public half, or else null. */
export function nodeSecretHint(
  name: string,
  others: readonly Readonly<Record<string, TemplateValue>>[],
): string | null {
  const secret = name.replace(/_public$/, "");
  const model = others.find((vars) => Object.hasOwn(vars, name) && isGenerated(secret, vars[secret]));
  if (model === undefined) return null;
  const half = model[`${secret}_public`];
  const type = typeof half === "string" ? ["--type", half.startsWith("ssh-") ? "ssh" : "wireguard"] : [];
  return `Each node has its own ${secret}. For a new node, run in a clone: ${formatCommand("secret generate", secret, ...type, "--per-node", "NODE")}`;
}

/** `secret generate --per-node` names each secret after its variable and its node. */
function isGenerated(name: string, value: TemplateValue | undefined): boolean {
  const reference: unknown = typeof value === "object" && value !== null ? Reflect.get(value, "secret_ref") : null;
  return typeof reference === "string" && reference.startsWith(`age:${name}-`);
}
