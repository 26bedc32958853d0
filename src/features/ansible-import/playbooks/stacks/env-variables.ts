import { untranslatable } from "../findings.ts";
import { maskJinjaTags } from "../jinja-tags.ts";

const ASSIGNMENT = /^\s*(?:export\s+)?([A-Za-z_]\w*)=(?:"([^"\\$]*)"|'([^'\\]*)'|(?!["'\s])([^$]*?))(?:\s+#.*|\s*)$/;

/** Reads the variables of a `.env` file or template. A line that Compose would not take literally is untranslatable. */
export function envVariables(text: string, isTemplate: boolean): Readonly<Record<string, string>> {
  const instead = "Write a compose resource, with the variables under env.";
  if (isTemplate ? /\{%/.test(text) : /\{[{%#]/.test(text))
    untranslatable(`its .env has ${isTemplate ? "a {% … %} statement" : "braces that Jinja would read"}`, instead);

  const { masked, unmask } = maskJinjaTags(text.replace(/\{#.*?#\}/gs, (comment) => comment.replace(/[^\n]/g, "")));
  const entries = masked.split(/\r?\n/).flatMap((line, index) => {
    if (/^\s*(#|$)/.test(line)) return [];
    const [, name = "", ...values] =
      ASSIGNMENT.exec(line) ?? untranslatable(`line ${index + 1} of its .env is not a plain NAME=value`, instead);
    return [[name, unmask(values.join(""))] as const];
  });
  return Object.fromEntries(entries);
}
