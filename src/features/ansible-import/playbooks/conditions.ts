import { decodeStringLiteral } from "../../../templates/jinja/tokens.ts";
import type { TemplateValue } from "../../../templates/jinja/value.ts";
import { findJinjaTags } from "./jinja-tags.ts";
import { ansibleList } from "./values.ts";

/** Matches a variable or a part of one, except the booleans of registered results. */
const VARIABLE = /^\w+(\.\w+|\[[^\]]*\])*(?<!\.changed|\.exists)$/;

/**
 * Returns the conditions of `when` or `that`, as the code of a `{{ … }}`. A variable keeps its braces, because Ansible
 * then evaluates its value as an expression.
 */
export function conditionsOf(when: TemplateValue | undefined): readonly string[] {
  return ansibleList(when)
    .flat()
    .map((condition) => {
      const text = String(condition).trim();
      const code = /^\{\{\s*([^{]*?)\s*\}\}$/.exec(text)?.[1];
      if (code === undefined) return withDecodedStrings(text);
      return VARIABLE.test(code) ? text : code;
    });
}

/** Ansible decodes the escapes of strings in a condition, but takes backslashes inside `{{ … }}` literally. */
function withDecodedStrings(code: string): string {
  if (!code.includes("\\")) return code;
  let text = `{{ ${code} }}`;
  for (const { kind, text: written, start, end } of findJinjaTags(text)[0]?.tokens.toReversed() ?? []) {
    const value = kind === "string" ? decodeStringLiteral(written) : undefined;
    if (value !== undefined && value !== written.slice(1, -1))
      text = text.slice(0, start) + literalString(value) + text.slice(end);
  }
  return text.slice(3, -3);
}

function literalString(value: string): string {
  // A final backslash would escape the closing quote.
  const parts = value.split("'").map((part) => (part.endsWith("\\") ? `'${part} '[:-1]` : `'${part}'`));
  return parts.length === 1 ? parts.join() : `(${parts.join(` ~ "'" ~ `)})`;
}
