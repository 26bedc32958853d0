import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import { containsSecret } from "../../templates/jinja/secret-marks.ts";
import { hasJinja, Template } from "../../templates/jinja/template.ts";
import { TemplateError } from "../../templates/jinja/template-error.ts";
import { problemAt } from "../problem-at.ts";
import type { ValidationResult } from "../schema/check.ts";
import type { RoleKeys } from "../schema/role.ts";

export const DRAIN_COMMANDS = ["out", "in"] as const;

/** The commands of a drain are Jinja like the rest of a role. They are the same for all nodes, so they can read no variable. */
export function renderDrain(
  drain: NonNullable<RoleKeys["drain"]>,
  source: YamlSource,
): ValidationResult<NonNullable<RoleKeys["drain"]>> {
  const rendered = { ...drain };
  const diagnostics: Diagnostic[] = [];

  for (const key of DRAIN_COMMANDS) {
    const command = renderConstant(drain[key]);
    if (command !== undefined) rendered[key] = command;
    else
      diagnostics.push(
        problemAt(source, ["drain", key], "value", {
          code: "invalid-value",
          message: `drain.${key} has a Jinja tag, and a drain can read no variable or secret`,
          hint: "Use $NODE for the node's name, $NODE_ADDRESS for its address, or a script that a role renders. Put literal braces between {% raw %} and {% endraw %}.",
        }),
      );
  }
  return diagnostics.length === 0 ? { value: rendered, diagnostics: [] } : { value: null, diagnostics };
}

/** Returns undefined for a template that is invalid or reads anything. */
function renderConstant(text: string): string | undefined {
  if (!hasJinja(text)) return text;

  try {
    const template = new Template({ text, file: "" }, { keepsType: false });
    // With `default`, a variable would count as undefined without an error.
    if (template.reads.some(([name]) => !text.includes(`{% set ${name} =`))) return undefined;

    const result = template.render({});
    return "value" in result && !containsSecret(result.value) ? String(result.value) : undefined;
  } catch (error) {
    if (error instanceof TemplateError) return undefined;
    throw error;
  }
}
