import type { DesiredState } from "../../desired/desired-state.ts";
import { cached } from "../../kit/cached.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { TrustChange } from "../../model/document/trust-change.ts";
import { displaySecretMarks } from "../../templates/jinja/secret-marks.ts";
import type { TemplateValue } from "../../templates/jinja/value.ts";
import { maskPasswords } from "./file-statements.ts";
import type { TrustFact } from "./trust-facts.ts";

/**
 * Returns each node's values of the variables with `access: true`. A value is always whole, so that a reviewed change
 * cannot carry an unreviewed item with it. Empty lists and maps are left out, so a new role shows only what is set.
 */
export function variableFacts({ roles }: DesiredState): readonly TrustFact[] {
  const texts = new Map<TemplateValue, string>();
  return [...roles.values()].flatMap(({ name: role, byNode = [] }) =>
    [...byNode].flatMap(([node, { rendering }]) =>
      Object.entries(rendering?.access ?? {}).flatMap(([name, rendered]): TrustFact[] => {
        const value = cached(texts, rendered, () => displaySecretMarks(stableJson(rendered)));
        return value === "[]" || value === "{}"
          ? []
          : [{ code: "variable", node, subject: `${name} (${role})`, value }];
      }),
    ),
  );
}

/** Hides passwords that are written in plain text. This follows the comparison, so that a new one is still a change. */
export function maskVariableChange(change: TrustChange, exposed: readonly string[]): TrustChange {
  if (change.code !== "variable") return change;
  const escaped = exposed.map((password) => JSON.stringify(password).slice(1, -1));
  const mask = (text: string | null): string | null => text && maskPasswords(text, escaped, null);
  return { ...change, from: mask(change.from), to: mask(change.to) };
}
