import { abbreviateList, decodeUtf8 } from "../../../kit/text.ts";
import type { FileContent } from "../../../model/file-content.ts";
import type { ConfigProblem, ConfigVariables, RenderedConfig, TemplateNode } from "../../../ports/file-converter.ts";
import { parseSimpleTemplate } from "./parse-simple-template.ts";

/** The variables of a simple template by full name, such as `node.vars.workers`. */
export type SimpleScope = ReadonlyMap<string, string>;

export function nodeScope({ name, address, class: nodeClass, os, labels, vars }: TemplateNode): SimpleScope {
  return new Map([
    ...scalarsOf("node", { name, address, class: nodeClass, os }),
    ...scalarsOf("node.labels", labels),
    ...scalarsOf("node.vars", vars),
  ]);
}

/** Simple templates can read no list or map. */
function scalarsOf(prefix: string, values: Readonly<Record<string, unknown>>): readonly [string, string][] {
  const scalars = Object.entries(values).filter(([, value]) => typeof value !== "object");
  return scalars.map(([name, value]) => [`${prefix}.${name}`, String(value)]);
}

/** Renders the config of an upgrade that was registered before version 3. Its signature covers these very tags. */
export function renderRegistered(template: FileContent, { node, profile, layers }: ConfigVariables): RenderedConfig {
  const text = decodeUtf8(template.bytes());
  if (text === undefined) return { problems: [NOT_TEXT] };

  const variables = layers.flatMap((layer) => scalarsOf("vars", layer));
  return renderSimpleTemplate(text, new Map([...nodeScope(node), ...scalarsOf("profile", profile), ...variables]));
}

/** Values are neither escaped nor expanded further, and line endings and a byte order mark are preserved. */
export function renderSimpleTemplate(text: string, scope: SimpleScope): RenderedConfig {
  const { parts, problems } = parseSimpleTemplate(text);
  const found = [...problems];

  const rendered = parts.map((part) => {
    if (typeof part === "string") return part;
    if ("quoted" in part) return part.quoted;

    const { name, line, column } = part;
    if (!scope.has(name)) found.push({ ...undefinedVariable(name, scope), line, column });
    return scope.get(name);
  });
  return found.length === 0 ? { text: rendered.join("") } : { problems: found };
}

function undefinedVariable(name: string, scope: SimpleScope): Omit<ConfigProblem, "line" | "column"> {
  const hint = `Give the node that value. The known names are ${abbreviateList([...scope.keys()])}.`;
  return { code: "undefined-variable", message: `the variable ${name} is not defined`, variable: name, hint };
}

const NOT_TEXT: ConfigProblem = {
  code: "not-text",
  line: 1,
  column: 1,
  message: "the file is not UTF-8 text, so it cannot be a template",
  hint: "Save it as UTF-8.",
};
