import type { TemplateValueMap } from "./jinja/value.ts";
import type { TemplateScope } from "./render-template.ts";

/** The properties of a node that simple (non-Jinja) templates can read. */
export interface TemplateNode {
  readonly name: string;
  readonly address: string;
  readonly class: string;
  readonly os: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly vars: TemplateValueMap;
}

/** Returns a node's scalar variables as strings, because simple templates do not support lists or maps. */
export function scalarVariables({ vars }: TemplateNode): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(vars).flatMap(([name, value]) => (typeof value === "object" ? [] : [[name, String(value)]])),
  );
}

/**
 * Returns the variables of a simple template for a node: `node.name`, `node.address`, `node.class`, `node.os`,
 * `node.labels.<label>` and `node.vars.<var>`.
 */
export function nodeTemplateScope(node: TemplateNode): TemplateScope {
  return new Map([
    ["node.name", node.name],
    ["node.address", node.address],
    ["node.class", node.class],
    ["node.os", node.os],
    ...Object.entries(node.labels).map(([label, value]): [string, string] => [`node.labels.${label}`, value]),
    ...Object.entries(scalarVariables(node)).map(([name, value]): [string, string] => [`node.vars.${name}`, value]),
  ]);
}
