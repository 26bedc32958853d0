import { problemAt } from "../../../desired/problem-at.ts";
import { contentKeysOf, isTemplateName } from "../../../desired/roles/written-keys.ts";
import { type Diagnostic, ERROR_IF_NEW } from "../../../kit/diagnostic.ts";
import type { YamlSource } from "../../../model/yaml/read-yaml.ts";
import { isYamlMap, listOf } from "./yaml-values.ts";

/** Go's `{{ .Name }}` and Prometheus's `{{ $value }}` do not count. */
const LOOKS_LIKE_JINJA = /\{[{%][-+]?\s*[A-Za-z_('"]/;

/** Warns of content that version 2 ships as it is, although someone may have forgotten `template: true`. */
export function warnOfLiteralTemplates(source: YamlSource): readonly Diagnostic[] {
  return listOf(source.value.resources).flatMap((entry, index) => {
    const { template, content, source: shipped } = contentKeysOf(isYamlMap(entry) ? entry : {});
    const isInline = typeof content === "string" && LOOKS_LIKE_JINJA.test(content);
    if (template !== undefined || !(isInline || isTemplateName(shipped))) return [];

    return problemAt(source, ["resources", index, isInline ? "content" : "source"], "value", {
      code: "jinja-not-enabled",
      ...ERROR_IF_NEW,
      message: "this looks like a template, but reaches the node as text",
      hint: "Add template: true to have it rendered, or template: false if the text is meant.",
    });
  });
}
