import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { VariableLayer } from "../expansion/scope.ts";
import { problemAt } from "../problem-at.ts";
import { roleNamesOf } from "../roles/roles-of.ts";
import { isQuotedScalar } from "../schema/variables.ts";
import type { ValidationRule } from "./rule.ts";

const NUMBER_OR_BOOLEAN = /^(0|-?[1-9]\d*|true|false|yes|no|on|off)$/i;

/** Warns where a number or boolean in quotes overrides a real one, since templates then compute with text. */
export const checkQuotedOverrides: ValidationRule = ({ fleet, groups, nodes, roles, names }) => {
  const layers = [fleet, ...groups, ...nodes].filter((layer) => layer !== null);
  const quoted = new Map<VariableLayer, readonly string[]>(layers.map((layer) => [layer, listQuotedNames(layer)]));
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
      for (const name of quoted.get(layer) ?? []) {
        const place = `${layer.source.file} ${name}`;
        const typed = own.slice(0, index).findLast(({ value }) => /^(number|boolean)$/.test(typeof value.vars[name]));
        if (typed !== undefined && !warnings.has(place)) warnings.set(place, warnOfOverride(name, layer, typed));
      }
  }
  return [...warnings.values()];
};

function listQuotedNames({ source, value: { vars } }: VariableLayer): readonly string[] {
  return Object.keys(vars).filter((name) => {
    const value = vars[name];
    return typeof value === "string" && NUMBER_OR_BOOLEAN.test(value) && isQuotedScalar(value, source, ["vars", name]);
  });
}

function warnOfOverride(name: string, { source, value }: VariableLayer, typed: VariableLayer): Diagnostic {
  const type = typeof typed.value.vars[name];
  const wanted = type === "number" ? "the number" : "true or false";
  return problemAt(source, ["vars", name], "value", {
    code: "quoted-override",
    severity: "warning",
    message: `${name} is the text ${JSON.stringify(value.vars[name])} here, and overrides a ${type} in ${typed.source.file}`,
    hint: `Write ${wanted} without quotes. If you mean text, quote the other value too.`,
  });
}
