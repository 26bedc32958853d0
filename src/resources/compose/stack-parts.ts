import { relativePath } from "../../kit/paths.ts";
import { listedSourceOf } from "../../model/desired-paths.ts";
import { textContent } from "../../model/text-content.ts";
import { replaceMarks, secretReferences } from "../../templates/jinja/secret-marks.ts";
import { composeEnvText } from "../compose-env-text.ts";
import type { DeclaredResource, ShippedFiles, WrittenResource } from "../contract.ts";
import { declaredSource, isTemplate } from "../declared-content.ts";
import { asEnv } from "../env/env-spec.ts";
import { declaredPath } from "../paths/declared-path.ts";
import { directoriesAbove } from "../paths/unsafe-path.ts";
import { type ComposeSpec, projectVariables } from "./compose-spec.ts";
import { withAttributes } from "./file-attributes.ts";
import { markSecrets, readOuterFiles } from "./outer-files.ts";
import { type DefaultVariables, readDefaultVariables } from "./project/default-variables.ts";
import { readStack } from "./project/read-stack.ts";
import { fileProblems } from "./project/source-problems.ts";
import type { StackFile, StackFiles } from "./project/stack-files.ts";

/**
 * Expands a stack into its directories, its files, its `.env` and the stack itself. Role digests include the result, so
 * its form must not change.
 */
export function expandStack(
  spec: ComposeSpec,
  list: (source: string) => readonly string[],
): readonly WrittenResource[] | null {
  const { directory, env, dotenv = true, timeout, rollback_after_jobs, project_vars, ensure_networks, ...rest } = spec;
  const source = spec.source === undefined ? undefined : listedSourceOf(spec, spec.source);
  const stack = {
    ...rest,
    source: undefined,
    ship: undefined,
    path: directory,
    rollback_after_jobs: String(rollback_after_jobs),
    rollback_data: spec.rollback_data?.toString(),
    project_vars: project_vars?.toString(),
    ensure_networks: ensure_networks && writtenNetworks(ensure_networks),
    timeout: timeout === undefined ? undefined : `${timeout}ms`,
  };

  const names = source === undefined ? [] : list(source).filter((name) => dotenv || name !== ".env");
  if (spec.state === "absent") {
    const absentFiles = [...new Set([...names, ".env"])].map((name) => absentFile(`${directory}/${name}`));
    return [{ ...stack, source }, ...absentFiles];
  }
  if (names.length === 0) return source === undefined ? null : [];

  const parents = names.flatMap((name) => directoriesAbove(`/${name}`).filter((directory) => directory !== "/"));
  const files = names.map((name): WrittenResource => {
    const template = spec.templates?.includes(name) ? "true" : undefined;
    // `completeStack` merges a `.env` into the variables, so a reference to all parts must find it under their id.
    const id = name === ".env" ? `env:${directory}/.env` : undefined;
    return { type: "file", id, path: `${directory}/${name}`, source: `${source}/${name}`, template };
  });

  const vars = { ...(project_vars !== false && projectVariables(spec)), ...env };
  return [
    { type: "directory", path: directory, parents: "true" },
    ...[...new Set(parents)].map((parent): WrittenResource => ({ type: "directory", path: directory + parent })),
    ...files,
    { type: "env", path: `${directory}/.env`, format: "compose", mode: "0600", vars },
    stack,
  ];
}

function writtenNetworks(networks: NonNullable<ComposeSpec["ensure_networks"]>): object {
  const asText = (settings: object): object =>
    Object.fromEntries(Object.entries(settings).map(([key, value]) => [key, String(value)]));
  return Object.fromEntries(Object.entries(networks).map(([name, settings]) => [name, asText(settings)]));
}

function absentFile(path: string): WrittenResource {
  return { type: "file", path, state: "absent" };
}

/** Reads the rendered files of a stack. `filesDirectory` is where the role's files are in the repository. */
export function completeStack(
  stack: DeclaredResource<ComposeSpec>,
  expanded: readonly DeclaredResource[],
  filesDirectory: string,
  outer: readonly DeclaredResource[],
): readonly DeclaredResource[] {
  const { spec } = stack;
  if (spec.state === "absent" || expanded.length === 1) return expanded;

  const written = stackInputs(expanded, filesDirectory);
  const dotenv = written.files.get(`${spec.directory}/.env`);
  const defaults = dotenv && readDefaultVariables(spec, dotenv, written.variables);
  const withoutDotenv = expanded.filter(
    (part) => part.spec.type !== "file" || declaredPath(part) !== `${spec.directory}/.env`,
  );
  const parts = defaults === undefined ? expanded : withDefaultVariables(withoutDotenv, defaults.values);

  const nameOf = (path: string): string => relativePath(`${spec.directory}/`, path);
  const { files: shipped, variables } = stackInputs(parts, filesDirectory);
  const outerFiles = [...readOuterFiles(outer, filesDirectory)].filter(([path]) => !shipped.has(path));
  const files = new Map([...shipped, ...outerFiles]);
  const { model, paths } = readStack(spec, files, variables);
  const own = fileProblems(spec, [...shipped.keys()].map(nameOf), variables);
  const read = model.problems.filter(({ key }) => !(defaults?.namesProfiles && key.startsWith("profiles.")));
  // Without its defaults, every variable of the stack would be reported as well.
  const problems = defaults?.problems.length ? defaults.problems : [...own, ...read];

  // Only a stack that needs PWD gets it, because `${PWD:-.}` and `env_file: .env` would otherwise change running services.
  const needsPwd = problems.some(({ code, about }) => code === "compose-variable" && about === "PWD");
  if (needsPwd && !written.variables.has("PWD"))
    return completeStack(stack, withDefaultVariables(expanded, { PWD: spec.directory }), filesDirectory, outer);

  const derived = { ...model, problems, ...(dotenv && { defaultsFile: dotenv.file }) };

  const textOf = (path: string): string =>
    new TextDecoder().decode(files.get(path)?.content.bytes() ?? new Uint8Array());
  const texts: ShippedFiles = [
    ...paths.map((path) => withDummySecrets(nameOf(path), textOf(path))),
    withDummySecrets(".env", composeEnvText(variables)),
  ];

  return parts.map((part) => {
    if (part === stack) return { ...stack, spec: { ...spec, derived }, files: texts, checksums: listChecksums(parts) };

    const completed = withAttributes(part, spec, model);
    if (part.spec.type === "directory") return { ...completed, isImplied: true };
    return part.spec.type === "env" ? { ...completed, writtenKeys: { vars: "env" } } : completed;
  });
}

/** Returns the copy of a file that the node's Compose validates before the real one is in place. */
function withDummySecrets(name: string, text: string): ShippedFiles[number] {
  const dummy = (): string => "secret";
  return { name, content: textContent(replaceMarks(text, dummy, dummy)) };
}

function listChecksums(parts: readonly DeclaredResource[]): Readonly<Record<string, string>> {
  const checksums: Record<string, string> = {};
  for (const part of parts) {
    const isFilledLater = part.marked !== undefined || isTemplate(part.spec);
    if (part.content !== null && !isFilledLater) checksums[declaredPath(part) ?? ""] = part.content.sha256;
  }
  return checksums;
}

/** Adds values to the stack's variables, unless its `env` has them. */
function withDefaultVariables(
  parts: readonly DeclaredResource[],
  values: DefaultVariables["values"],
): readonly DeclaredResource[] {
  const withDefaults = (part: DeclaredResource): DeclaredResource => {
    const vars = { ...values, ...asEnv(part.spec)?.vars };
    const spec = { ...part.spec, vars };
    const marked = secretReferences(JSON.stringify(spec));
    return { ...part, spec, ...(marked.length > 0 && { marked }) };
  };
  return parts.map((part) => (part.spec.type === "env" ? withDefaults(part) : part));
}

/** Returns the files among a stack's parts by their paths on the node, and the content of its `.env`. */
export function stackInputs(
  parts: readonly DeclaredResource[],
  filesDirectory: string,
): { readonly files: StackFiles; readonly variables: ReadonlyMap<string, string> } {
  const files = new Map<string, StackFile>();
  const variables = new Map<string, string>();
  for (const part of parts) {
    const source = declaredSource(part.spec);
    const vars = asEnv(part.spec)?.vars ?? {};
    if (part.content !== null)
      files.set(declaredPath(part) ?? "", { file: filesDirectory + source, content: part.content });
    for (const [name, value] of markSecrets(vars)) variables.set(name, value);
  }
  return { files, variables };
}
