import { problemAt } from "../../../desired/problem-at.ts";
import { contentKeysOf, typedKeysOf } from "../../../desired/roles/written-keys.ts";
import { isInTarget, readVendorFile } from "../../../desired/vendor/vendor-file.ts";
import { type Diagnostic, ERROR_IF_NEW } from "../../../kit/diagnostic.ts";
import { isWithin } from "../../../kit/paths.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { YamlPath } from "../../../model/yaml/place.ts";
import type { YamlSource } from "../../../model/yaml/read-yaml.ts";
import { realPathOf, referencedPathOf } from "../../../ports/desired-files.ts";
import { warnOfLiteralTemplates } from "./literal-templates.ts";
import { parseSimpleTemplate } from "./parse-simple-template.ts";
import {
  convertDrain,
  type EarlierRole,
  keepInheritance,
  needsLiteralMark,
  type RoleConversion,
  readText,
  sourcePathOf,
  statesTemplate,
} from "./role-conversion.ts";
import { literalToJinja, simpleToJinja } from "./simple-to-jinja.ts";
import { convertKey, convertMaps, convertTexts, isYamlMap, listOf, withoutKeys, type YamlMap } from "./yaml-values.ts";

/** Converts a role without `syntax: jinja`. All of it was literal text, but for the simple templates of its files. */
export function convertPlainRole(role: EarlierRole): RoleConversion {
  const texts = new Map<string, string>();
  const notes: string[] = [];
  const frozen = new Set<string>();

  const convertEntry = (entry: YamlMap): YamlMap => {
    const { content } = contentKeysOf(entry);
    const fields = { ...(convertTexts(entry, literalToJinja) as YamlMap), ...(content !== undefined && { content }) };
    const template = simpleTemplateOf(entry, role);
    if (template === undefined) return needsLiteralMark(entry, role, false) ? { ...fields, template: "false" } : fields;

    const converted = simpleToJinja(template.text, role.valuesOf);
    for (const variable of converted.frozen) frozen.add(variable);
    if (converted.text === template.text) return fields;
    if (template.path === undefined) return { ...fields, content: converted.text };

    if (isOnlyTemplate(template.path, role)) {
      texts.set(template.path, converted.text);
      return fields;
    }
    notes.push(
      `${realPathOf(role.files, template.path)} has other uses, so its template became the content of ${entry.path}`,
    );
    return { ...withoutKeys(fields, "source"), content: converted.text };
  };

  const withHealth = convertKey(convertDrain(role.source.value), "health", (health) =>
    convertTexts(health, literalToJinja),
  );
  const manifest = convertKey(withHealth, "resources", (resources) =>
    convertMaps(resources, (entry) => keepInheritance(convertEntry(entry))),
  );
  const diagnostics = [
    ...refuseJinjaKeys(role.source),
    ...refuseMalformedTags(role),
    ...warnOfLiteralTemplates(role.source),
  ];
  return { manifest, texts, diagnostics, notes, frozen: [...frozen] };
}

/** Returns the text of an entry's simple template, with its path unless it is inline. */
export function simpleTemplateOf(
  entry: YamlMap,
  { name, files }: Pick<EarlierRole, "name" | "files">,
): { readonly text: string; readonly path?: string } | undefined {
  if (entry.type !== "file" || !statesTemplate(entry)) return undefined;
  if (typeof entry.content === "string") return { text: entry.content };

  const path = sourcePathOf(entry, name);
  const text = path === undefined ? undefined : readText(files, path);
  return path === undefined || text === undefined ? undefined : { text, path };
}

/** Returns whether a file may be rewritten, because it is the role's own and nothing ships it as it is. */
function isOnlyTemplate(path: string, { name, source, files }: EarlierRole): boolean {
  const isShippedAsItIs = (entry: YamlMap): boolean => {
    const shipped = sourcePathOf(entry, name);
    return shipped !== undefined && !statesTemplate(entry) && isWithin(path, shipped);
  };
  const isVendored = readVendorFile(files).entries.some(
    (entry) => entry.section === "trees" && isInTarget(entry, path),
  );
  const isShared = referencedPathOf(files, path) !== undefined || isVendored;
  return !isShared && !listOf(source.value.resources).filter(isYamlMap).some(isShippedAsItIs);
}

/** With its braces protected, such a role would load, and not do what its author means. */
function refuseJinjaKeys(source: YamlSource): readonly Diagnostic[] {
  const inEntries = listOf(source.value.resources).flatMap((entry, index): YamlPath[] => {
    if (!isYamlMap(entry)) return [];

    const keys = [
      ...["when", "for_each", "templates", "inherit_vars", ...typedKeysOf(entry)].filter((key) => key in entry),
      ...(isYamlMap(entry.content) ? ["content"] : []),
      ...(entry.type !== "file" && statesTemplate(entry) ? ["template"] : []),
    ];
    const isEmptyList = (key: string): boolean => key === "templates" && listOf(entry[key]).length === 0;
    return keys.filter((key) => !isEmptyList(key)).map((key) => ["resources", index, key]);
  });

  return [...("vars_schema" in source.value ? [["vars_schema"]] : []), ...inEntries].map((path) =>
    problemAt(source, path, "key", {
      code: "jinja-not-enabled",
      message: `${path.at(-1)} needs Jinja, which this role of version 2 does not use`,
      hint: `Add syntax: jinja to the role. In version 3, every role is Jinja: ${formatCommand("migrate")}`,
    }),
  );
}

function refuseMalformedTags(role: EarlierRole): readonly Diagnostic[] {
  return listOf(role.source.value.resources).flatMap((entry, index) => {
    const template = isYamlMap(entry) ? simpleTemplateOf(entry, role) : undefined;
    if (template === undefined) return [];

    return parseSimpleTemplate(template.text).problems.map(({ line, column, ...problem }) => {
      // A template that no node gets was never parsed.
      const found = problemAt(role.source, ["resources", index, "template"], "key", {
        ...problem,
        ...ERROR_IF_NEW,
      });
      if (template.path !== undefined) return { ...found, file: template.path, line, column };
      return { ...found, message: `line ${line}, column ${column} of the text: ${found.message}` };
    });
  });
}
