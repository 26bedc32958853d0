import { Document, isScalar, Scalar, visit } from "yaml";
import { isList, isMap, mapValues, type TemplateValue } from "../../../templates/jinja/value.ts";
import { findSuspectedSecretLine } from "../suspected-secrets.ts";
import type { ImportedRoleEntry } from "./arrange-role.ts";
import type { ImportedResourceFields } from "./modules/module.ts";
import { isConfidential, replaceSecrets } from "./secrets.ts";
import type { TaskTranslation } from "./translate-step.ts";
import { ansibleList } from "./values.ts";

/**
 * Serializes a value as YAML, with short lists on one line and quotes on strings that a parser could read as another
 * type.
 */
export function yamlText(value: unknown): string {
  const document = new Document(value, { aliasDuplicateObjects: false, compat: "yaml-1.1" });
  visit(document, {
    Seq: (_key, node) => {
      node.flow =
        node.items.every((item) => isScalar(item) && !/\s/.test(String(item.value))) &&
        node.items.join(", ").length < 90;
    },
    Scalar: (_key, node) => {
      if (typeof node.value === "string" && /^\s|\r/.test(node.value)) node.type = Scalar.QUOTE_DOUBLE;
    },
  });

  return document.toString({
    lineWidth: 0,
    flowCollectionPadding: false,
    blockQuote: "literal",
    doubleQuotedAsJSON: true,
  });
}

/**
 * Writes null, fractions and numeric modes as Jinja expressions, because rollcall would read them as strings or reject
 * them.
 */
export function preserveScalarTypes(value: TemplateValue, key = ""): TemplateValue {
  if (isList(value)) return value.map((item) => preserveScalarTypes(item));
  if (isMap(value)) return mapValues(value, preserveScalarTypes);
  if (value === null) return "{{ none }}";
  if (typeof value !== "number") return value;
  if (!Number.isInteger(value)) return `{{ ${value} | number }}`;
  return key === "mode" ? `{{ ${value} }}` : value;
}

function comment(text: string): string {
  return text
    .trimEnd()
    .split(/[\r\n\u0085\u2028\u2029]/)
    .map((line) => `# ${line.replace(/\p{Cc}/gu, " ")}`.trimEnd())
    .join("\n");
}

/** Replaces the lines of a text that look like secrets with a notice. */
export function redactSecretLines(text: string): string {
  return text.replace(/\S.*/g, (line) =>
    findSuspectedSecretLine(line) === null ? line : "(withheld: it looks like a secret)",
  );
}

function untranslatedText({ task, obstacle, omission }: TaskTranslation): string {
  if (omission !== null) return comment(`Left out ${task.file}:${task.line}: ${omission.reason}.`);
  const shown = isConfidential(task)
    ? { name: task.name, [task.module]: "(withheld)" }
    : replaceSecrets(task.written, [], () => "(withheld)");
  return comment(
    `TODO ${task.file}:${task.line}: ${redactSecretLines(obstacle?.reason ?? "")}.\n${obstacle?.instead}\n${yamlText([shown])}`,
  );
}

function resourceText(
  { type, id, for_each, when, ...fields }: ImportedResourceFields,
  from: readonly TaskTranslation[],
): string {
  const conditions = ansibleList(when);
  const named = from.filter(({ kind }, index) => kind === "task" || index === 0);
  const remarks = [
    ...named.map(({ task }) => redactSecretLines(task.name)),
    ...from.flatMap(({ awaited }) =>
      [...awaited.keys()].map((name) => `This is skipped until ${name} is set; see the variables above.`),
    ),
    ...from.flatMap(({ caveats }) => caveats.map(({ reason, instead }) => `TODO: ${reason}. ${instead}`)),
  ];

  const resource = {
    type,
    id,
    for_each: for_each && preserveScalarTypes(for_each),
    when: conditions.length > 1 ? conditions : conditions[0],
    ...fields,
  };
  return [...[...new Set(remarks)].filter((remark) => remark !== "").map(comment), yamlText([resource])].join("\n");
}

/** Returns a TODO for each variable that the user has to supply, as the last lines of the role's `vars`. */
function awaitedText({ vars }: ImportedResourceFields, items: readonly ImportedRoleEntry[]): string {
  const todos = new Map<string, string>();
  for (const { task, awaited } of items.flatMap(({ fields, from }) => (fields === null ? [] : from)))
    for (const [name, { reason, instead }] of awaited)
      if (!todos.has(name))
        todos.set(
          name,
          comment(`TODO ${task.file}:${task.line}: ${redactSecretLines(reason)}.\n${instead}\n${name}: VALUE`),
        );

  if (todos.size === 0) return "";
  return `${vars === undefined ? "# vars:\n" : ""}${[...todos.values()].join("\n").replace(/^/gm, "  ")}\n`;
}

export function renderImportedRole(keys: ImportedResourceFields, items: readonly ImportedRoleEntry[]): string {
  const parts = items.map(({ fields, from }, index) => {
    const fresh = from.filter((translation) => !items[index - 1]?.from.includes(translation));
    return fields === null ? `${from.map(untranslatedText).join("\n")}\n` : resourceText(fields, fresh);
  });

  // A blank line after a block that keeps its final line breaks would become part of it.
  const body = parts
    .map((part, index) => (index === parts.length - 1 || part.endsWith("\n\n") ? part : `${part}\n`))
    .join("");
  const head = yamlText(keys).replace(
    /^mode: observe$/m,
    "# Change this to enforce when no TODO is left and rollcall check lists nothing for this role, also under set aside.\n$&",
  );
  return `${head}${awaitedText(keys, items)}resources:${items.some(({ fields }) => fields !== null) ? "" : " []"}\n${body.replace(/(?<=^|\n)(?=[^\n])/g, "  ")}`;
}
