import { cached } from "../../kit/cached.ts";
import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { contentText } from "../../model/text-content.ts";
import { MAX_TEMPLATE_OUTPUT } from "../../templates/jinja/functions/signature.ts";
import type { FleetDraft } from "../draft.ts";
import type { VariableLayer } from "../expansion/scope.ts";
import { roleOfFile } from "../layout.ts";
import { problemAt } from "../problem-at.ts";
import type { ValidationRule } from "../rules/rule.ts";
import { findClosestName } from "../schema/nearest.ts";

/** Warns about a variable that nothing uses, and whose name resembles one in a `vars_schema`. */
export const checkMisspelledVariables: ValidationRule = (draft) => {
  const owners = new Map(
    draft.roles.flatMap(({ stem, value }) => Object.keys(value.vars_schema ?? {}).map((name) => [name, stem] as const)),
  );
  if (owners.size === 0) return [];

  const layers = [draft.fleet, ...draft.groups, ...draft.nodes].filter((layer) => layer !== null);
  const intendedNames = new Map<string, string | null>();
  let mentioned: ReadonlySet<string> | undefined;
  const findIntended = (name: string): string | null => {
    const closest = owners.has(name) ? undefined : findClosestName(name, [...owners.keys()]);
    if (closest === undefined) return null;
    mentioned ??= mentionedNames(draft, layers);
    return mentioned.has(name) ? null : closest;
  };

  return layers.flatMap(({ source, value }) =>
    Object.keys(value.vars).flatMap((name) => {
      const intended = cached(intendedNames, name, () => findIntended(name));
      if (intended === null) return [];
      return problemAt(source, ["vars", name], "key", {
        code: "unused-variable",
        ...ERROR_IF_NEW,
        message: `no role uses the variable ${name}`,
        hint: `Did you mean ${intended}, of the role ${owners.get(intended)}?`,
      });
    }),
  );
};

/** Searching the text also finds uses behind a false condition, and in roles that no node has or that a plan skips. */
function mentionedNames({ files }: FleetDraft, layers: readonly VariableLayer[]): ReadonlySet<string> {
  const roleTexts = files.paths.flatMap((path) => {
    const content = roleOfFile(path) === null ? undefined : files.read(path);
    return content === undefined || content.size > MAX_TEMPLATE_OUTPUT ? [] : contentText(content);
  });
  const values = layers.map(({ value }) => JSON.stringify(Object.values(value.vars)).replace(/\\./g, " "));
  return new Set([...roleTexts, ...values].flatMap((text) => text.match(/\w+/g) ?? []));
}
