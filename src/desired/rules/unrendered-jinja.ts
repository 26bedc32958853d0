import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { YamlPath } from "../../model/yaml/place.ts";
import { isTemplate } from "../../resources/declared-content.ts";
import { resourceType } from "../../resources/index.ts";
import type { DraftEntry } from "../draft.ts";
import type { RoleFile } from "../roles/read-role.ts";
import { contentKeysOf } from "../roles/written-keys.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

/**
 * Warns about Jinja in a role without `syntax: jinja`. Such text is copied literally, which surprises Ansible users.
 */
export const checkUnrenderedJinja: ValidationRule = ({ roles }) =>
  roles.flatMap((role) => {
    if (role.value.syntax === "jinja") return unmarkedTemplates(role);

    const warn = (path: YamlPath, message: string): Diagnostic =>
      diagnosticAtEntry(role, path, {
        code: "jinja-not-enabled",
        severity: "warning",
        message,
        hint: "Add syntax: jinja to this role to have it rendered.",
      });

    const inResources = role.value.resources.flatMap(({ index, declared: { spec, content } }) =>
      Object.entries(spec).flatMap(([key, value]) => {
        const isLogic =
          key === "template" &&
          isTemplate(spec) &&
          content !== null &&
          /\{%[-+]?\s*[a-z]/.test(new TextDecoder().decode(content.bytes()));
        if (isLogic) return warn(["resources", index, key], "{% … %} in this template reaches the node as text");
        const isContent = key === "content" && resourceType(spec.type).content !== undefined;
        const isField =
          !isContent && key !== "id" && /\{\{\s*(node|vars|facts|item)\./.test(JSON.stringify(value) ?? "");
        return isField ? warn(["resources", index, key], `{{ … }} in ${key} reaches the node as text`) : [];
      }),
    );
    return Object.keys(role.value.vars).length === 0
      ? inResources
      : [...inResources, warn(["vars"], "nothing reads these variables")];
  });

/**
 * Warns about content that looks like Jinja but lacks `template: true`, which Ansible does not need. Go's `{{ .Name }}`
 * is ignored.
 */
function unmarkedTemplates(role: DraftEntry<RoleFile>): readonly Diagnostic[] {
  return (role.value.unexpanded?.resources ?? []).flatMap((entry, index) => {
    const { template, content, source } = contentKeysOf(entry);
    const isInline = typeof content === "string" && /\{[{%][-+]?\s*[A-Za-z_('"]/.test(content);
    const isShipped = typeof source === "string" && source.endsWith(".j2");
    if (template !== undefined || !(isInline || isShipped)) return [];
    return diagnosticAtEntry(role, ["resources", index, isInline ? "content" : "source"], {
      code: "jinja-not-enabled",
      severity: "warning",
      message: "this looks like a template, but reaches the node as text",
      hint: "Add template: true to have it rendered, or template: false if the text is meant.",
    });
  });
}
