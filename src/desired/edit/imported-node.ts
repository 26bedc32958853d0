import { formatYamlString } from "./yaml-text.ts";

/** The content of a node file created by an import. A null field takes the fleet's default. */
export interface ImportedNode {
  readonly name: string;
  readonly class: string;
  readonly os: string | null;
  readonly address: string;
  readonly port: string | null;
  readonly user: string | null;
  readonly become: string | null;
  readonly jump: string | null;
  readonly roles: readonly string[];
  readonly labels: ReadonlyMap<string, string>;
  /** Each value as its source has it, and as YAML that gives it the same type here. */
  readonly vars: ReadonlyMap<string, { readonly text: string; readonly yaml: string }>;
}

/** Renders an imported node as YAML. Each variable gets its own line, since there may be many. */
export function importedNodeYaml({ name, class: kind, roles, labels, vars, ...way }: ImportedNode): string {
  const scalars = Object.entries({ name, class: kind, ...way }).flatMap(([key, value]) => {
    if (value === null) return [];
    return `${key}: ${key === "port" ? value : formatYamlString(value)}`;
  });

  const pairs = (map: ReadonlyMap<string, string>) =>
    [...map].map(([key, value]) => `${formatYamlString(key)}: ${formatYamlString(value)}`);
  return [
    ...scalars,
    ...(roles.length === 0 ? [] : [`roles: [${roles.map(formatYamlString).join(", ")}]`]),
    ...(labels.size === 0 ? [] : [`labels: { ${pairs(labels).join(", ")} }`]),
    ...(vars.size === 0 ? [] : ["vars:", ...[...vars].map(([key, { yaml }]) => `  ${formatYamlString(key)}: ${yaml}`)]),
    "",
  ].join("\n");
}
