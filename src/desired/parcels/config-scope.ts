import { nodeScope, scalarVariables, type TemplateNode } from "../../templates/node-scope.ts";
import type { TemplateScope } from "../../templates/render-template.ts";
import type { Profile } from "../schema/profile.ts";

/**
 * The variables of an upgrade's templates (DESIGN §3.5): all that a role's know, `profile.NAME`, and `vars.NAME`, where what the upgrade says
 * comes before what the node says, and that before the profile.
 */
export function configScope(
  node: TemplateNode,
  { profile, node_type, data_dir, vars }: Profile,
  overrides: Readonly<Record<string, string>>,
): TemplateScope {
  const own = { name: profile, node_type, data_dir };
  return new Map([
    ...nodeScope(node),
    ...Object.entries(own).flatMap(([name, value]): [string, string][] =>
      value === undefined ? [] : [[`profile.${name}`, value]],
    ),
    ...Object.entries({ ...vars, ...scalarVariables(node), ...overrides }).map(([name, value]): [string, string] => [
      `vars.${name}`,
      value,
    ]),
  ]);
}
