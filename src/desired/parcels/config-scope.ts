import { nodeTemplateScope, scalarVariables, type TemplateNode } from "../../templates/node-scope.ts";
import type { TemplateScope } from "../../templates/render-template.ts";
import type { Profile } from "../schema/profile.ts";

/**
 * Returns the variables for an upgrade's config templates: the node's values, `profile.NAME` and `vars.NAME`. For
 * `vars`, the upgrade overrides the node, and the node overrides the profile.
 */
export function upgradeTemplateScope(
  node: TemplateNode,
  { profile, node_type, data_dir, vars }: Profile,
  overrides: Readonly<Record<string, string>>,
): TemplateScope {
  const own = { name: profile, node_type, data_dir };
  return new Map([
    ...nodeTemplateScope(node),
    ...Object.entries(own).flatMap(([name, value]): [string, string][] =>
      value === undefined ? [] : [[`profile.${name}`, value]],
    ),
    ...Object.entries({ ...vars, ...scalarVariables(node), ...overrides }).map(([name, value]): [string, string] => [
      `vars.${name}`,
      value,
    ]),
  ]);
}
