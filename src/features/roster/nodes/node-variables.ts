import { readDraft } from "../../../desired/draft.ts";
import { ExpansionError } from "../../../desired/expansion/expansion-error.ts";
import type { VariableLayer, VariableScope } from "../../../desired/expansion/scope.ts";
import { VariableScopeFactory } from "../../../desired/expansion/scopes.ts";
import { roleNamesOf } from "../../../desired/roles/roles-of.ts";
import { compareText } from "../../../kit/compare-text.ts";
import { hasErrors } from "../../../kit/diagnostic.ts";
import { type JsonObject, pickJsonFields } from "../../../output/json/fields.ts";
import type { CommandResult } from "../../../output/result.ts";
import { EXIT } from "../../../output/result.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { displaySecretMarks } from "../../../templates/jinja/secret-marks.ts";
import type { TemplateValue } from "../../../templates/jinja/value.ts";
import { loadState } from "../../../workspace/load-state.ts";
import { refuseUnknownNode } from "./render-node.ts";

interface ShownVariable {
  readonly name: string;
  /** The role to which this value is limited, or null if it applies to the whole node. */
  readonly role: string | null;
  readonly value: TemplateValue;
  readonly error: string | null;
  readonly file: string;
  readonly line: number;
  /** The locations of the lower-priority definitions that this one overrides. */
  readonly replaces: readonly { readonly file: string; readonly line: number }[];
}

/**
 * Runs `vars`, which prints each variable of a node with its file and line. It works even if a template has an error.
 */
export function runVars(files: DesiredFiles, name: string): CommandResult {
  const draft = readDraft(files);
  const invalid = hasErrors(draft.diagnostics) ? loadState(files) : null;
  if (invalid !== null && "exitCode" in invalid) return invalid;

  const node = draft.nodes.find(({ stem, value }) => stem === name || value.aliases.includes(name));
  if (node === undefined) return refuseUnknownNode(name, [...draft.names.nodes]);

  const scopes = new VariableScopeFactory(draft);
  const names = roleNamesOf(node.value, draft.names.roles);
  const common = variablesOf(scopes.of(node, null), null);
  const ofRoles = draft.roles
    .filter(({ stem }) => names.includes(stem))
    .flatMap((role) => variablesOf(scopes.of(node, role), role.stem));

  const keyOf = (variable: ShownVariable): string => JSON.stringify({ ...variable, role: null });
  const own = ofRoles.filter((variable) => !common.some((other) => keyOf(other) === keyOf(variable)));
  const rest = common.filter(
    (variable) =>
      !own.some((other) => other.name === variable.name) ||
      (variable.error === null && ofRoles.some((other) => keyOf(other) === keyOf(variable))),
  );
  const vars = [...rest, ...own].sort((a, b) => compareText(a.name, b.name));

  const { groups, facts } = node.value;
  const factLines = Object.entries(facts).map(([fact, value]) => `facts.${fact} = ${JSON.stringify(value)}\n`);
  return {
    exitCode: EXIT.ok,
    document: { node: node.stem, groups, facts, vars: vars.map(variableJson) },
    text: (paint) =>
      [...vars.map((variable) => lineOf(variable, paint)), ...factLines].join("") || `${node.stem} has no variables\n`,
  };
}

function variablesOf(scope: VariableScope, role: string | null): ShownVariable[] {
  return scope.names.flatMap((name) => {
    const placeOf = ({ source }: VariableLayer): { file: string; line: number } => ({
      file: source.file,
      line: source.locate(["vars", name], "key").line,
    });
    const [place, ...replaces] = scope.layersWith(name).map(placeOf).reverse();

    const found = scope.variable(name);
    const result =
      found instanceof ExpansionError
        ? { value: null, error: found.message }
        : { value: JSON.parse(displaySecretMarks(JSON.stringify(found))), error: null };
    return place === undefined ? [] : { name, role, ...result, ...place, replaces };
  });
}

function lineOf({ name, role, value, error, file, line, replaces }: ShownVariable, paint: Paint): string {
  const notes = [
    `${file}:${line}`,
    ...(role === null ? [] : [`in role ${role}`]),
    ...replaces.map((replace) => `replaces ${replace.file}:${replace.line}`),
  ];
  return `${name} = ${error === null ? escapeUnprintable(JSON.stringify(value)) : paint.red(escapeUnprintable(error))}  ${paint.dim(`# ${notes.join(", ")}`)}\n`;
}

function variableJson(variable: ShownVariable): JsonObject {
  return {
    ...pickJsonFields(variable, "name", "role", "value", "error", "file", "line"),
    replaces: variable.replaces.map((layer) => pickJsonFields(layer, "file", "line")),
  };
}
