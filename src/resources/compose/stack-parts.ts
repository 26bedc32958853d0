import { textContent } from "../../model/text-content.ts";
import { replaceMarks, secretMark } from "../../templates/jinja/secret-marks.ts";
import type { ShippedFiles } from "../capabilities.ts";
import { composeEnvText } from "../compose-env-text.ts";
import type { DeclaredResource, ResourceProblem, WrittenResource } from "../contract.ts";
import { declaredPath } from "../paths/declared-path.ts";
import { resourceError } from "../paths/path-problems.ts";
import { directoriesAbove } from "../paths/unsafe-path.ts";
import type { ComposeSpec, StackVariables } from "./compose-spec.ts";
import { readStack } from "./read-stack.ts";
import type { StackFile, StackFiles } from "./stack-files.ts";

/**
 * Expands a stack into its directories, its files, its `.env` and the stack itself. Role digests include the result, so
 * its form must not change.
 */
export function expandStack(
  spec: ComposeSpec,
  list: (source: string) => readonly string[],
): readonly WrittenResource[] | null {
  const { directory, source, env, timeout, rollback_after_jobs, ...rest } = spec;
  const stack = {
    ...rest,
    path: directory,
    rollback_after_jobs: String(rollback_after_jobs),
    timeout: timeout === undefined ? undefined : `${timeout}ms`,
  };
  const names = source === undefined ? [] : list(source);
  if (spec.state === "absent")
    return [
      { ...stack, source },
      ...[...new Set([...names, ".env"])].map((name) => absentFile(`${directory}/${name}`)),
    ];
  if (names.length === 0) return source === undefined ? null : [];
  const parents = names.flatMap((name) => directoriesAbove(`/${name}`).filter((one) => one !== "/"));
  const files = names.map((name): WrittenResource => {
    const template = spec.templates?.includes(name) ? "true" : undefined;
    return { type: "file", path: `${directory}/${name}`, source: `${source}/${name}`, template };
  });
  const vars = { ...projectVariables(spec), ...env };
  return [
    { type: "directory", path: directory, parents: "true" },
    ...[...new Set(parents)].map((one): WrittenResource => ({ type: "directory", path: directory + one })),
    ...files,
    // A `.env` in the source is refused, which must not also be reported as a conflict.
    ...(names.includes(".env")
      ? []
      : [{ type: "env", path: `${directory}/.env`, format: "compose", mode: "0600", vars } as const]),
    stack,
  ];
}

function absentFile(path: string): WrittenResource {
  return { type: "file", path, state: "absent" };
}

/** The variables that make `docker compose` in the stack's directory address the same project as rollcall does. */
function projectVariables({ name, directory, files, profiles }: ComposeSpec): Readonly<Record<string, string>> {
  return {
    ...(!directory.endsWith(`/${name}`) && { COMPOSE_PROJECT_NAME: name }),
    ...(files !== undefined && { COMPOSE_FILE: files.join(":") }),
    ...(profiles !== undefined && { COMPOSE_PROFILES: profiles.join(",") }),
  };
}

/** Reads the rendered files of a stack. `filesDirectory` is where the role's files are in the repository. */
export function completeStack(
  stack: DeclaredResource<ComposeSpec>,
  parts: readonly DeclaredResource[],
  filesDirectory: string,
): readonly DeclaredResource[] {
  const { spec } = stack;
  if (spec.state === "absent" || parts.length === 1) return parts;
  const nameOf = (path: string): string => path.slice(spec.directory.length + 1);
  const { files, variables } = stackInputs(parts, filesDirectory);
  const { model, paths } = readStack(spec, files, variables);
  const own = fileProblems(spec, [...files.keys()].map(nameOf), variables);
  // Without its `.env`, every variable of the stack would be reported as well.
  const problems = files.has(`${spec.directory}/.env`) ? own : [...own, ...model.problems];
  const texts: ShippedFiles = [
    ...paths.map(
      (path) => [nameOf(path), new TextDecoder().decode(files.get(path)?.content.bytes() ?? new Uint8Array())] as const,
    ),
    [".env", composeEnvText(variables)] as const,
  ].map(([name, text]) => ({
    name,
    content: textContent(
      replaceMarks(
        text,
        () => "secret",
        () => "secret",
      ),
    ),
  }));
  return parts.map((part) => {
    if (part === stack) return { ...stack, spec: { ...spec, derived: { ...model, problems } }, files: texts };
    if (part.spec.type === "directory") return { ...part, isImplied: true };
    if (part.spec.type === "env") return { ...part, writtenKeys: { vars: "env" } };
    const mode = part.content === null ? undefined : spec.modes?.[nameOf(declaredPath(part) ?? "")];
    return mode === undefined ? part : { ...part, spec: { ...part.spec, mode } };
  });
}

/** Returns the files among a stack's parts by their paths on the node, and the content of its `.env`. */
export function stackInputs(
  parts: readonly DeclaredResource[],
  filesDirectory: string,
): { readonly files: StackFiles; readonly variables: ReadonlyMap<string, string> } {
  const files = new Map<string, StackFile>();
  const variables = new Map<string, string>();
  for (const part of parts) {
    const { source, vars = {} } = part.spec as { readonly source?: string; readonly vars?: StackVariables };
    if (part.content !== null)
      files.set(declaredPath(part) ?? "", { file: filesDirectory + source, content: part.content });
    for (const [name, value] of Object.entries(vars))
      variables.set(name, typeof value === "string" ? value : secretMark(value.secret_ref));
  }
  return { files, variables };
}

const RESERVED_VARIABLE = /^(COMPOSE_|DOCKER_(HOST|CONTEXT|CONFIG|TLS|CERT_PATH|API_VERSION|DEFAULT_PLATFORM))/;

function fileProblems(
  spec: ComposeSpec,
  names: readonly string[],
  variables: ReadonlyMap<string, string>,
): readonly ResourceProblem[] {
  const own = projectVariables(spec);
  const reserved = [...variables].filter(([name, value]) => RESERVED_VARIABLE.test(name) && own[name] !== value);
  const unknown = (key: string, listed: readonly string[]): ResourceProblem[] =>
    listed
      .filter((name) => !names.includes(name))
      .map((name) =>
        resourceError("source-missing", key, `source has no ${name}`, "Name a file by its path within source."),
      );
  const odd = (spec.files ?? []).filter(
    (name, index) => !/^\w[\w./-]*$/.test(name) || (index === 0 && name.includes("/")),
  );
  return [
    ...(names.includes(".env")
      ? [
          resourceError(
            "compose-unsupported",
            "source",
            "source has a .env",
            "Move its variables to env, with secrets as secret_ref, and delete it.",
          ),
        ]
      : []),
    ...reserved.map(([name]) =>
      resourceError(
        "compose-unsupported",
        `env.${name}`,
        `${name} would change how Compose runs`,
        "Use the keys name, files and profiles instead.",
      ),
    ),
    ...unknown("templates", spec.templates ?? []),
    ...unknown("modes", Object.keys(spec.modes ?? {})),
    ...odd.map((name) =>
      resourceError(
        "invalid-value",
        "files",
        `${name} cannot be given to Compose`,
        "Use plain names, and keep the first file directly in source.",
      ),
    ),
  ];
}
