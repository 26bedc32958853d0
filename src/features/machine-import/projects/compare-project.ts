import { stableJson } from "../../../kit/stable-json.ts";
import { withoutRevision } from "../../../model/secret/managed-secret.ts";
import { type ComposeSpec, modelOf, type StackVariables } from "../../../resources/compose/compose-spec.ts";
import { type ComposeMap, composeMap } from "../../../resources/compose/project/compose-value.ts";
import { evaluateDotenv, parseDotenv } from "../../../resources/compose/project/dotenv.ts";
import { loadProject } from "../../../resources/compose/project/read-stack.ts";
import { stackInputs } from "../../../resources/compose/stack-parts.ts";
import type { DeclaredResource, SecretValues } from "../../../resources/contract.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";
import type { NodeFiles } from "./node-files.ts";
import { contextFilesOf, nameWithin, type ReadProject } from "./read-project.ts";

/**
 * Names what a stack declares differently from a project on a node, without any value. `resources` are those of its role,
 * with their secrets filled in.
 */
export function compareProject(
  project: ReadProject,
  node: NodeFiles,
  stack: ComposeSpec,
  resources: readonly DeclaredResource[],
  secrets: Pick<SecretValues, "valueOf">,
): readonly string[] {
  const { directory } = project.running;
  if (stack.directory !== directory) return [`path (${directory}, not ${stack.directory})`];

  const { files } = stackInputs(resources, "");
  const variables = variablesOf(resources, directory, secrets);
  const { value } = loadProject(stack, modelOf(stack).files, files, variables).project;

  const declared = new Map(
    [...files].flatMap(([path, { content }]) =>
      (nameWithin(path, directory) === path && !project.sources.has(path)) || path === `${directory}/.env`
        ? []
        : [[path, new TextDecoder("utf-8", { ignoreBOM: true }).decode(content.bytes())] as const],
    ),
  );

  const found = new Map([
    ...[...project.mounts.copied.values()].flatMap((texts) => [...texts].filter(([path]) => declared.has(path))),
    ...contextFilesOf(project),
    ...[...project.sources].map(([path, { text }]) => [path, text] as const),
  ]);

  // A stack that uses PWD gets it in its .env, which changes only the services that load that whole file.
  const loadsDotenv = Object.values(composeMap(value.services)).some((service) =>
    /["/]\.env"/.test(stableJson(composeMap(service).env_file ?? [])),
  );
  const addsPwd = !loadsDotenv && !project.variables.has("PWD") && variables.get("PWD") === directory;
  const compared = new Map([...variables].filter(([name]) => name !== "PWD" || !addsPwd));

  const describeFiles = (texts: ReadonlyMap<string, string>): Description =>
    [...texts].flatMap(([path, text]) => describeFile(path, text, project));
  return differingNames(
    [...describeProject(value, stack.profiles ?? [], compared), ...describeFiles(declared)],
    [...describeProject(project.value, project.profiles, project.variables), ...describeFiles(found)],
  ).concat(differingAttributes(stack, node));
}

function variablesOf(
  resources: readonly DeclaredResource[],
  directory: string,
  secrets: Pick<SecretValues, "valueOf">,
): ReadonlyMap<string, string> {
  const file = resources.find((resource) => declaredPath(resource) === `${directory}/.env`);
  const { vars = {} } = (file?.spec ?? {}) as { readonly vars?: StackVariables };
  const resolve = (reference: string): string => secrets.valueOf(reference) ?? withoutRevision(reference);
  return new Map(
    Object.entries(vars).map(([name, value]) => [name, typeof value === "string" ? value : resolve(value.secret_ref)]),
  );
}

/** Pairs of what a user would call a part, and its content. */
type Description = readonly (readonly [name: string, content: string])[];

function describeProject(
  value: ComposeMap,
  profiles: readonly string[],
  variables: ReadonlyMap<string, string>,
): Description {
  const services = Object.entries(composeMap(value.services)).flatMap(([name, service]) =>
    Object.entries(composeMap(service)).map(([key, setting]) => [`${key} of ${name}`, stableJson(setting)] as const),
  );
  return [
    ["profiles", profiles.toSorted().join()],
    // Keys of the stack say the same, so only one of the two may have these.
    ...[...variables]
      .filter(([name]) => !/^COMPOSE_(PROJECT_NAME|FILE|PROFILES)$/.test(name))
      .map(([name, text]) => [`${name} in .env`, text] as const),
    ...services,
    ...["volumes", "networks", "configs", "secrets"].map((key) => [key, stableJson(value[key] ?? {})] as const),
  ];
}

function describeFile(path: string, text: string, { running, sources, variables }: ReadProject): Description {
  const name = nameWithin(path, running.directory);
  const kind = sources.get(path)?.kind;
  if (kind === "compose") return [[name, ""]];
  const parsed = kind === "variables" ? parseDotenv(text) : null;
  if (parsed === null || typeof parsed === "number") return [[name, text]];
  const values = evaluateDotenv(text, parsed, (key) => (key === "PWD" ? running.directory : variables.get(key)));
  return [[name, ""], ...[...values].map(([key, value]) => [`${key} in ${name}`, value] as const)];
}

function differingNames(...sides: readonly [Description, Description]): readonly string[] {
  const one = new Map(sides[0]);
  const other = new Map(sides[1]);
  return [...new Set([...one.keys(), ...other.keys()])].filter((name) => one.get(name) !== other.get(name));
}

function differingAttributes({ directory, modes = {}, owners = {} }: ComposeSpec, node: NodeFiles): readonly string[] {
  return [...new Set([...Object.keys(modes), ...Object.keys(owners)])].flatMap((name) => {
    const found = node.stat(name === "." ? directory : `${directory}/${name}`, directory);
    if (typeof found === "string") return [];
    const known = [found.owner, found.uid].flatMap((owner) => [`${owner}:${found.group}`, `${owner}:${found.gid}`]);
    return [
      ...((modes[name] ?? found.mode) === found.mode ? [] : [`mode of ${name}`]),
      ...(known.includes(owners[name] ?? known[0] ?? "") ? [] : [`owner of ${name}`]),
    ];
  });
}
