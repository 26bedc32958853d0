import { cached } from "../../kit/cached.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { ConfigProblem, ConfigVariables, RenderedConfig, TemplateNode } from "../../ports/file-converter.ts";
import { Template } from "../../templates/jinja/template.ts";
import { TemplateError, typeError } from "../../templates/jinja/template-error.ts";
import type { TemplateValue, TemplateValueMap } from "../../templates/jinja/value.ts";
import { templateSource } from "../expansion/renderer.ts";
import { isConstantValue } from "../expansion/scope.ts";
import type { Profile } from "../schema/profile.ts";
import type { Parcel } from "./parcel.ts";

/**
 * Renders a config template of an upgrade for one node. It can read `node`, `profile` and `vars`. For `vars`, the upgrade
 * overrides the node, and the node overrides the profile.
 */
export function renderConfig(
  parcel: Pick<Parcel, "renderRegistered">,
  template: FileContent,
  node: TemplateNode,
  { profile, node_type, data_dir, vars }: Profile,
  overrides: Readonly<Record<string, string>>,
): RenderedConfig {
  const variables = {
    node,
    profile: {
      name: profile,
      ...(node_type !== undefined && { node_type }),
      ...(data_dir !== undefined && { data_dir }),
    },
    layers: [vars, node.vars, overrides],
  };
  return (parcel.renderRegistered ?? renderJinja)(template, variables);
}

const compiled = new WeakMap<FileContent, Template>();

function renderJinja(content: FileContent, { node, profile, layers }: ConfigVariables): RenderedConfig {
  const { name, address, class: nodeClass, os, labels } = node;
  const globals = {
    node: { name, address, class: nodeClass, os, labels, vars: literalValues(node.vars) },
    profile,
    vars: literalValues(Object.assign({}, ...layers)),
    _nodes: {},
  };

  try {
    const template = cached(
      compiled,
      content,
      () => new Template(templateSource(content, "config"), { keepsType: false }),
    );
    const result = template.render(globals);
    if ("value" in result) return { text: String(result.value) };
    throw typeError("the config of an upgrade cannot call nodes()", "Let a role write this file.");
  } catch (error) {
    if (error instanceof TemplateError) return { problems: [problemOf(error)] };
    throw error;
  }
}

/** Nothing renders a variable for a parcel, so one with Jinja or a secret in it is undefined, and never copied as text. */
function literalValues(variables: Readonly<Record<string, unknown>>): TemplateValueMap {
  const entries = Object.entries(variables) as [string, TemplateValue][];
  return Object.fromEntries(entries.filter(([, value]) => isConstantValue(value)));
}

function problemOf({ code, message, hint, place, subject }: TemplateError): ConfigProblem {
  const at = { line: place?.line ?? 1, column: 1 };
  if (subject === undefined) return { code, message, hint, ...at };

  const advice =
    "Set it in the node's own file, its profile or the upgrade's overrides, to a value without Jinja or secrets.";
  return { code, message, hint: advice, variable: subject, ...at };
}
