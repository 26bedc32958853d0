import { type Diagnostic, ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import type { YamlPath } from "../../model/yaml/place.ts";
import { isList, isMap, type TemplateValue } from "../../templates/jinja/value.ts";
import type { VariableLayer } from "../expansion/scope.ts";
import { problemAt } from "../problem-at.ts";
import { roleNamesOf } from "../roles/roles-of.ts";
import { isQuotedScalar } from "../schema/variables.ts";
import type { ValidationRule } from "./rule.ts";

const NUMBER_OR_BOOLEAN = /^(0|-?[1-9]\d*|true|false|yes|no|on|off)$/i;
const LIST_OR_MAP = /,|^\[.*\]$|^\{.*\}$/;
const TEMPLATE = /\{[{%]/;

/** A text that its author may have meant as one of these types. */
interface Lookalike {
  readonly path: YamlPath;
  readonly text: string;
  readonly types: readonly string[];
}

/** Warns where text that looks like a number, a boolean, a list or a map overrides a real one, since templates then compute with text. */
export const checkQuotedOverrides: ValidationRule = ({ fleet, groups, nodes, roles, names }) => {
  const layers = [fleet, ...groups, ...nodes].filter((layer) => layer !== null);
  const quoted = new Map<VariableLayer, readonly Lookalike[]>(layers.map((layer) => [layer, listLookalikes(layer)]));
  if ([...quoted.values()].every(({ length }) => length === 0)) return [];

  const rolesByName = new Map(roles.map((role) => [role.stem, role]));
  const groupsByName = new Map(groups.map((group) => [group.stem, group]));
  const warnings = new Map<string, Diagnostic>();
  for (const node of nodes) {
    const own: readonly VariableLayer[] = [
      ...roleNamesOf(node.value, names.roles).flatMap((name) => rolesByName.get(name) ?? []),
      ...(fleet === null ? [] : [fleet]),
      ...node.value.groups.flatMap((name) => groupsByName.get(name) ?? []),
      node,
    ];

    for (const [index, layer] of own.entries())
      for (const lookalike of quoted.get(layer) ?? []) {
        const { path, types } = lookalike;
        const place = `${layer.source.file} ${path.join(".")}`;
        const typed = own.slice(0, index).findLast(({ value }) => types.includes(typeAt(value.vars, path)));
        if (typed !== undefined && !warnings.has(place)) warnings.set(place, warnOfOverride(lookalike, layer, typed));
      }
  }
  return [...warnings.values()];
};

/** Lists the texts in a layer's variables, at any depth, that look like a value of another type. */
function listLookalikes({ source, value: { vars } }: VariableLayer): readonly Lookalike[] {
  const search = (value: TemplateValue, path: YamlPath): readonly Lookalike[] => {
    if (isList(value)) return value.flatMap((item, index) => search(item, [...path, index]));
    if (isMap(value)) return Object.entries(value).flatMap(([key, item]) => search(item, [...path, key]));
    if (typeof value !== "string") return [];

    if (NUMBER_OR_BOOLEAN.test(value) && isQuotedScalar(value, source, ["vars", ...path]))
      return [{ path, text: value, types: ["number", "boolean"] }];
    const looksLikeCollection = LIST_OR_MAP.test(value.trim()) && !TEMPLATE.test(value);
    return looksLikeCollection ? [{ path, text: value, types: ["list", "map"] }] : [];
  };
  return search(vars, []);
}

function typeAt(value: TemplateValue | undefined, [key, ...rest]: YamlPath): string {
  if (value === undefined) return "undefined";
  if (isList(value)) return key === undefined ? "list" : typeAt(value[Number(key)], rest);
  if (isMap(value) && "secret_ref" in value) return "secret";
  if (isMap(value)) return key === undefined ? "map" : typeAt(value[key], rest);
  return key === undefined ? typeof value : "undefined";
}

const CURES: Readonly<Record<string, string>> = {
  number: "Write the number without quotes. If you mean text, quote the other value too.",
  boolean: "Write true or false without quotes. If you mean text, quote the other value too.",
  list: "Write the list as [a, b], without quotes. If you mean text, write the other value as text too.",
  map: "Write the map as { key: value }, without quotes. If you mean text, write the other value as text too.",
};

function warnOfOverride({ path, text }: Lookalike, { source }: VariableLayer, typed: VariableLayer): Diagnostic {
  const type = typeAt(typed.value.vars, path);
  return problemAt(source, ["vars", ...path], "value", {
    code: "quoted-override",
    ...ERROR_IF_NEW,
    message: `${path.join(".")} is the text ${JSON.stringify(text)} here, and overrides a ${type} in ${typed.source.file}`,
    hint: CURES[type] ?? "",
  });
}
