import { formatYamlString } from "../../../desired/edit/yaml-text.ts";
import { roleFilesDirectory, roleManifestPath } from "../../../desired/layout.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import { isSystemPath } from "../../../resources/compose/data/moved-data.ts";
import type { ServiceModel } from "../../../resources/compose/project/stack-model.ts";
import { escapeJinjaTags } from "../../../templates/jinja/escape-tags.ts";
import type { ProposedStack } from "./proposed-stack.ts";
import type { StackNeeds } from "./stack-needs.ts";

/** What is only known once the role has been loaded and compared with the node. */
export interface StackFindings extends StackNeeds {
  readonly mode: "enforce" | "observe";
  /** The services with a well-known database image. */
  readonly databases: readonly string[];
  /** The other services that can write to a mount. */
  readonly otherStorage: readonly string[];
}

export function toStackFindings(
  services: readonly ServiceModel[],
  needs: StackNeeds,
  mode: StackFindings["mode"],
): StackFindings {
  const canWrite = ({ mounts }: ServiceModel): boolean =>
    mounts.some(({ kind, source, isWritable }) => isWritable && kind !== "shipped" && !isSystemPath(source));
  return {
    ...needs,
    mode,
    databases: services.flatMap(({ name, holdsData }) => (holdsData ? name : [])),
    otherStorage: services.flatMap((service) =>
      !service.holdsData && !service.isJob && canWrite(service) ? service.name : [],
    ),
  };
}

/** Returns the manifest and the files of a stack's role. */
export function stackRoleWrites(stack: ProposedStack, findings: StackFindings): readonly FileWrite[] {
  const { role, name } = stack;
  const files = [...stack.source].map(([path, text]) => ({
    path: `${roleFilesDirectory(role)}${name}/${path}`,
    text,
    isExecutable: (Number.parseInt(stack.modes.get(path) ?? "0", 8) & 0o100) !== 0,
    staysInRole: true,
  }));

  const referenced = [...(stack.tracked?.files ?? [])].map(([path, content]) => ({
    path: `${roleFilesDirectory(role)}${name}/${path}`,
    text: content.bytes(),
    isExecutable: content.isExecutable,
    isInPlace: true,
  }));

  const lines = [
    `role: ${formatYamlString(role)}`,
    "version: 1",
    `description: The Compose project ${name}.`,
    ...(findings.mode === "observe"
      ? ["# A takeover would have changed something, as the import reported. Once that is settled, write: enforce"]
      : []),
    ...(findings.mode === "observe" ? ["mode: observe"] : []),
    ...(findings.requires.length === 0 ? [] : [`requires: [${findings.requires.map(formatYamlString).join(", ")}]`]),
    "syntax: jinja",
    ...mapLines("", "vars", stack.templateSecrets, secretReference),
    "resources:",
    "  - type: compose",
    ...stackLines(stack, findings),
  ];
  return [{ path: roleManifestPath(role), text: `${lines.join("\n")}\n` }, ...files, ...referenced];
}

const INDENT = "    ";

function stackLines(stack: ProposedStack, findings: StackFindings): readonly string[] {
  const variable = (value: string | { readonly secret: string }): string =>
    typeof value === "string" ? literal(value) : secretReference(value.secret);
  return [
    `${INDENT}name: ${literal(stack.name)}`,
    `${INDENT}path: ${literal(stack.directory)}`,
    `${INDENT}source: ${literal(stack.tracked?.source ?? stack.name)}`,
    ...listLines("ship", stack.tracked?.ship ?? []),
    ...listLines("files", stack.files ?? []),
    ...listLines("profiles", stack.profiles),
    ...(stack.addsVariables ? [`${INDENT}project_vars: false`] : []),
    ...listLines("templates", stack.templates),
    ...listLines("jobs", stack.jobs),
    ...listLines("build", stack.build),
    ...dataLines(findings),
    ...mapLines(INDENT, "ensure_networks", findings.networks, flowMap),
    ...mapLines(INDENT, "env", stack.env, variable),
    ...mapLines(INDENT, "modes", stack.modes, literal),
    ...mapLines(INDENT, "owners", stack.owners, literal),
  ];
}

/** Listing an application would end the rollback of its bad tags, and leaving it out would call its data disposable. */
function dataLines({ databases, otherStorage }: StackFindings): readonly string[] {
  const suggestion = [
    `${INDENT}# With a backup and health checks, a failed migration can go back together with its data.`,
    `${INDENT}# A database outside the stack does not go back: if you have one, use holds_data alone.`,
    `${INDENT}# rollback_data: true`,
  ];
  if (otherStorage.length === 0)
    return [...listLines("holds_data", databases), ...(databases.length > 0 ? suggestion : [])];

  return [
    `${INDENT}# Keep the databases, and the services whose new versions migrate their data. These are never downgraded.`,
    `${INDENT}# holds_data: [${[...databases, ...otherStorage].map(literal).join(", ")}]`,
    ...suggestion,
  ];
}

function literal(text: string): string {
  return formatYamlString(escapeJinjaTags(text));
}

function flowMap(settings: Readonly<Record<string, string | true>>): string {
  const entries = Object.entries(settings).map(([key, value]) => `${key}: ${value === true ? value : literal(value)}`);
  return entries.length === 0 ? "{}" : `{ ${entries.join(", ")} }`;
}

function secretReference(name: string): string {
  return `{ secret_ref: "age:${name}" }`;
}

function listLines(key: string, items: readonly string[]): readonly string[] {
  return items.length === 0 ? [] : [`${INDENT}${key}: [${items.map(literal).join(", ")}]`];
}

function mapLines<Value>(
  indent: string,
  key: string,
  map: ReadonlyMap<string, Value>,
  format: (value: Value) => string,
): readonly string[] {
  const entries = [...map].map(([name, value]) => `${indent}  ${formatYamlString(name)}: ${format(value)}`);
  return entries.length === 0 ? [] : [`${indent}${key}:`, ...entries];
}
