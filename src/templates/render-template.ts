import { decodeUtf8 } from "../kit/text.ts";
import { parseTemplate, type TemplateProblem, type TemplateVariable } from "./parse-template.ts";

/**
 * The variables of a simple template by full name, such as `node.vars.workers`. A `Map` keeps names such as `__proto__`
 * from reaching object properties.
 */
export type TemplateScope = ReadonlyMap<string, string>;

export type SimpleRenderResult =
  | { readonly kind: "rendered"; readonly text: string }
  /** All problems of the template, in order of position. */
  | { readonly kind: "problems"; readonly problems: readonly TemplateProblem[] };

/**
 * Renders a simple UTF-8 template by substituting its variables. Values are neither escaped nor expanded further, and
 * line endings and a byte order mark are preserved.
 */
export function renderTemplate(content: string | Uint8Array, scope: TemplateScope): SimpleRenderResult {
  const text = typeof content === "string" ? content : decodeUtf8(content);
  if (text === undefined) return { kind: "problems", problems: [NOT_TEXT] };

  const { parts, problems } = parseTemplate(text);
  const undefinedOnes = parts.flatMap((part) =>
    typeof part === "string" || scope.has(part.name) ? [] : undefinedVariable(part, scope),
  );
  if (problems.length + undefinedOnes.length > 0) {
    const all = [...problems, ...undefinedOnes].sort((a, b) => a.line - b.line || a.column - b.column);
    return { kind: "problems", problems: all };
  }

  return {
    kind: "rendered",
    text: parts.map((part) => (typeof part === "string" ? part : (scope.get(part.name) ?? ""))).join(""),
  };
}

function undefinedVariable({ name, line, column }: TemplateVariable, scope: TemplateScope): TemplateProblem {
  const message = `the variable ${name} is not defined`;
  return { code: "undefined-variable", line, column, message, variable: name, hint: hintFor(name, scope) };
}

/** Returns a hint that lists the known variables with the same prefix, or all variables if there are none. */
function hintFor(name: string, scope: TemplateScope): string {
  const group = name.slice(0, name.lastIndexOf(".") + 1);
  const beside = [...scope.keys()].filter((known) => group !== "" && known.startsWith(group));
  const known = beside.length > 0 ? beside : [...scope.keys()];
  const listed = known.length > 12 ? `${known.slice(0, 12).join(", ")}, …` : known.join(", ");
  const declare = /^node\.(vars|labels)\./.exec(name);
  const first =
    declare === null ? "Correct the name." : `Add it under ${declare[1]}: of the node, or correct the name.`;
  return listed === "" ? first : `${first} Known: ${listed}.`;
}

const NOT_TEXT: TemplateProblem = {
  code: "not-text",
  line: 1,
  column: 1,
  message: "the file is not UTF-8 text, so it cannot be a template",
  hint: "Save it as UTF-8, or remove template: to write it unchanged.",
};
