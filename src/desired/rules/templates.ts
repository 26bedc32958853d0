import type { Diagnostic } from "../../kit/diagnostic.ts";
import { abbreviateList } from "../../kit/text.ts";
import { declaredSource, isTemplate } from "../../resources/declared-content.ts";
import { nodeTemplateScope } from "../../templates/node-scope.ts";
import type { TemplateProblem } from "../../templates/parse-template.ts";
import { renderTemplate } from "../../templates/render-template.ts";
import type { DraftEntry } from "../draft.ts";
import { roleFilesDirectory } from "../layout.ts";
import type { IndexedResource, RoleFile } from "../roles/read-role.ts";
import type { NodeFile } from "../schema/node.ts";
import { diagnosticAtEntry, nodesByRole, nodesWithBothResources, type ValidationRule } from "./rule.ts";

/**
 * Renders each file with `template: true` for every node that gets it, so that undefined variables are found at
 * validation. Each problem is reported once, with the affected nodes.
 */
export const checkTemplateVariables: ValidationRule = (draft) => {
  return draft.roles.flatMap((role) => {
    const placed = role.value.resources.filter(({ declared }) => isTemplate(declared.spec));
    const having = placed.length === 0 ? [] : (nodesByRole(draft).get(role.stem) ?? []);
    return placed.flatMap((resource) =>
      findings(role, resource, nodesWithBothResources([resource.declared, resource.declared], having, draft)),
    );
  });
};

interface Finding extends TemplateProblem {
  readonly nodes: string[];
}

function findings(
  role: DraftEntry<RoleFile>,
  resource: IndexedResource,
  nodes: readonly DraftEntry<NodeFile>[],
): Diagnostic[] {
  const { spec, content } = resource.declared;
  if (content === null) return [];

  const found = new Map<string, Finding>();
  for (const node of nodes) {
    const rendered = renderTemplate(content.bytes(), nodeTemplateScope(node.value));
    for (const problem of rendered.kind === "problems" ? rendered.problems : []) {
      const key = `${problem.line}:${problem.column}:${problem.code}`;
      const known = found.get(key);
      if (known === undefined) found.set(key, { ...problem, nodes: [node.stem] });
      else known.nodes.push(node.stem);
    }
  }

  const source = declaredSource(spec) ?? null;
  return [...found.values()].map((finding) => placed(role, resource, source, finding));
}

/**
 * Locates a problem in the template file. For inline content, points to the key and puts the position in the message.
 */
function placed(
  role: DraftEntry<RoleFile>,
  resource: IndexedResource,
  source: string | null,
  finding: Finding,
): Diagnostic {
  const { code, line, column, hint, variable, nodes } = finding;
  const message = code === "undefined-variable" ? `${finding.message} for ${abbreviateList(nodes)}` : finding.message;
  const key = ["resources", resource.index, source === null ? "content" : "source"];
  const where = diagnosticAtEntry(role, key, { code, message, hint, ...(variable !== undefined && { variable }) });
  if (source !== null) return { ...where, file: roleFilesDirectory(role.stem) + source, line, column };
  return { ...where, message: `line ${line}, column ${column} of the text: ${message}` };
}
