import { formatYamlString } from "../../../desired/edit/yaml-text.ts";
import { roleFilesDirectory, roleManifestPath } from "../../../desired/layout.ts";
import { isTemplateName } from "../../../desired/roles/written-keys.ts";
import { directoryOf } from "../../../kit/paths.ts";
import { isRepositorySource } from "../../../model/desired-paths.ts";
import type { FileContent } from "../../../model/file-content.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { ContainerCommand } from "../../../resources/compose/project/stack-model.ts";
import { escapeJinjaTags } from "../../../templates/jinja/escape-tags.ts";
import { listIncludedMounts, type OuterFile, type ProposedStack } from "./proposed-stack.ts";
import type { StackFindings } from "./stack-findings.ts";

export interface RoleMember {
  readonly stack: ProposedStack;
  readonly findings: StackFindings;
}

/** Returns the manifest and the files of a role of stacks. */
export function stackRoleWrites(
  role: string,
  members: readonly RoleMember[],
  mode: "enforce" | "observe",
): readonly FileWrite[] {
  const stacks = members.map(({ stack }) => stack);
  const names = stacks.map(({ name }) => name).join(", ");
  const requires = new Set(members.flatMap(({ findings }) => findings.requires).filter((name) => name !== role));

  const lines = [
    "version: 1",
    `description: The Compose ${stacks.length === 1 ? `project ${names}` : `projects ${names}, which share a file`}.`,
    ...(mode === "observe" ? OBSERVE_LINES : []),
    ...(requires.size === 0 ? [] : [`requires: [${[...requires].map(formatYamlString).join(", ")}]`]),
    ...mapLines("", "vars", new Map(stacks.flatMap(({ templateSecrets }) => [...templateSecrets])), secretReference),
    ...healthLines(members),
    "resources:",
    ...outerFileLines(stacks.flatMap(({ outer }) => outer)),
    ...members.flatMap(({ stack, findings }) => ["  - type: compose", ...stackLines(stack, findings)]),
  ];
  return [{ path: roleManifestPath(role), text: `${lines.join("\n")}\n` }, ...stacks.flatMap(fileWrites)];
}

const INDENT = "    ";

const OBSERVE_LINES = [
  "# A takeover would have changed something, as the import reported. Once that is settled, write: enforce",
  "mode: observe",
];

function fileWrites({ role, name, source, modes, tracked, outer }: ProposedStack): readonly FileWrite[] {
  const directory = roleFilesDirectory(role);
  const inPlace = (path: string, content: FileContent): FileWrite => ({
    path: directory + path,
    text: content.bytes(),
    isExecutable: content.isExecutable,
    isInPlace: true,
  });

  const copied = [...source].map(([path, text]) => ({
    path: `${directory}${name}/${path}`,
    text,
    isExecutable: (Number.parseInt(modes.get(path) ?? "0", 8) & 0o100) !== 0,
    staysInRole: true,
  }));
  const referenced = isRepositorySource(tracked?.source) ? [...tracked.files] : [];

  return [
    ...copied,
    ...referenced.map(([path, content]) => inPlace(`${name}/${path}`, content)),
    ...outer.map(({ source: path, content }) =>
      typeof content === "string"
        ? { path: directory + path, text: content, staysInRole: true }
        : inPlace(path, content),
    ),
  ];
}

function healthLines(members: readonly RoleMember[]): readonly string[] {
  const urls = members
    .flatMap(({ findings }) => findings.unchecked.map(({ url }) => url))
    .filter((url) => url !== null);
  if (urls.length === 0) return [];
  return [
    "# Without a health check, a release that runs but does not answer counts as applied. Try the address, then uncomment:",
    `# health: [${urls.map((url) => `{ http_ok: ${JSON.stringify(url)} }`).join(", ")}]`,
  ];
}

/** The directories are declared for a new machine, and stay as they are on this one. */
function outerFileLines(files: readonly OuterFile[]): readonly string[] {
  const directories = [...new Set(files.map(({ path }) => directoryOf(path)))].sort();
  return [
    ...directories.map(
      (path) => `  - { type: directory, path: ${literal(path)}, parents: true, preserve: [mode, owner, group] }`,
    ),
    ...files.map(
      ({ path, source, isTemplate, attributes }) =>
        `  - ${flowMap({ type: "file", path, source, template: isTemplate, ...attributes })}`,
    ),
  ];
}

/** The node has such a file as it is. */
function shipsTemplateNames({ source, tracked, templates }: ProposedStack): boolean {
  const names = [...source.keys(), ...(tracked?.files.keys() ?? [])].filter((name) => !templates.includes(name));
  return [tracked?.source, ...names].some(isTemplateName);
}

function stackLines(stack: ProposedStack, findings: StackFindings): readonly string[] {
  const variable = (value: string | { readonly secret: string }): string =>
    typeof value === "string" ? literal(value) : secretReference(value.secret);
  return [
    `${INDENT}name: ${literal(stack.name)}`,
    `${INDENT}path: ${literal(stack.directory)}`,
    `${INDENT}source: ${literal(stack.tracked?.source ?? stack.name)}`,
    ...(shipsTemplateNames(stack) ? [`${INDENT}template: false`] : []),
    ...listLines("ship", stack.tracked?.ship ?? []),
    ...(stack.tracked?.omitted.includes(".env") ? [`${INDENT}dotenv: false`] : []),
    ...listLines("files", stack.files ?? []),
    ...listLines("profiles", stack.profiles),
    ...(stack.addsVariables ? [`${INDENT}project_vars: false`] : []),
    ...listLines("templates", stack.templates),
    ...listLines("oneshots", stack.oneshots),
    ...listLines("build", stack.build),
    ...reloadLines(findings),
    ...dataLines(findings),
    ...includedLines(stack),
    ...mapLines(INDENT, "ensure_networks", findings.networks, flowMap),
    ...mapLines(INDENT, "env", stack.env, variable),
    ...mapLines(INDENT, "modes", stack.modes, literal),
    ...mapLines(INDENT, "owners", stack.owners, literal),
  ];
}

function reloadLines({ reloads }: StackFindings): readonly string[] {
  const format = (command: ContainerCommand): string =>
    typeof command === "string" ? literal(command) : `[${command.map(literal).join(", ")}]`;

  const comments: string[] = [];
  const entries: string[] = [];
  for (const [service, reload] of reloads) {
    // The reason can name a path of the node, which must not end the comment.
    if (typeof reload === "string")
      comments.push(`# ${service} has no reload_with, because ${reload}.`.replace(/[^ -~]/g, "?"));
    else
      entries.push(
        `  ${literal(service)}:`,
        `    validate: ${format(reload.validate)}`,
        `    run: ${format(reload.run)}`,
      );
  }
  return [...comments, ...(entries.length === 0 ? [] : ["reload_with:", ...entries])].map((line) => INDENT + line);
}

/** The import cannot know which applications convert data, so it lists all that may. */
function dataLines({ databases, possibleWriters, needsPolicy }: StackFindings): readonly string[] {
  const services = [...databases, ...possibleWriters];
  if (services.length === 0) return needsPolicy ? [`${INDENT}holds_data: []`] : [];

  const removal = "# To have a failed image rolled back automatically, remove each service that never converts data.";
  return [
    "# A new image of these services may convert data, so it stays if it fails.",
    ...(possibleWriters.length === 0 ? [] : [removal]),
    `holds_data: [${services.map(literal).join(", ")}]`,
    "# With a backup and health checks, a failed migration can go back together with its data.",
    "# A database outside the stack does not go back: if you have one, use holds_data alone.",
    "# rollback_data: true",
  ].map((line) => INDENT + line);
}

function includedLines(stack: ProposedStack): readonly string[] {
  const keys = listIncludedMounts(stack).map((path) => literal(`.${path.slice(stack.directory.length)}`));
  if (keys.length === 0) return [];
  return [
    `${INDENT}# Git lacks files of these mounts. A backup saves them, and a restore replaces them.`,
    `${INDENT}data:`,
    ...keys.map((key) => `${INDENT}  ${key}: include`),
  ];
}

function literal(text: string): string {
  return formatYamlString(escapeJinjaTags(text));
}

function flowMap(settings: Readonly<Record<string, string | boolean>>): string {
  const entries = Object.entries(settings).map(
    ([key, value]) => `${key}: ${typeof value === "boolean" ? value : literal(value)}`,
  );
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
