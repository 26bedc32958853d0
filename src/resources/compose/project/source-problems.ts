import type { ResourceProblem } from "../../contract.ts";
import { resourceError } from "../../paths/path-problems.ts";
import { directoriesAbove } from "../../paths/unsafe-path.ts";
import { type ComposeSpec, projectVariables } from "../compose-spec.ts";

/** The variables that would change what Compose or Docker does for rollcall. Applications also use names such as `COMPOSE_PORT_HTTP`. */
const RESERVED_VARIABLE =
  /^(COMPOSE_(PROJECT_NAME|FILE|PROFILES|PATH_SEPARATOR|ENV_FILES|DISABLE_ENV_FILE|REMOVE_ORPHANS|COMPATIBILITY|PROGRESS|EXPERIMENTAL\w*)|DOCKER_(HOST|CONTEXT|CONFIG|TLS|TLS_VERIFY|CERT_PATH|API_VERSION|DEFAULT_PLATFORM))$/;

/** Returns whether a variable would make Compose run otherwise than the stack's keys say. */
export function changesCompose(spec: ComposeSpec, name: string, value: string): boolean {
  const own: Readonly<Record<string, string>> = {
    COMPOSE_PROFILES: "",
    ...projectVariables(spec),
    COMPOSE_PROJECT_NAME: spec.name,
  };
  return RESERVED_VARIABLE.test(name) && own[name] !== value;
}

/** Returns whether a variable is a preference for running Compose by hand, which nodes do without. */
export function isComposePreference(name: string): boolean {
  return /^COMPOSE_(PROGRESS|REMOVE_ORPHANS|EXPERIMENTAL\w*)$/.test(name);
}

/** Returns the key of a stack that agrees with a variable of Compose, or null if there is none. */
export function keyForVariable(name: string, value: string): string | null {
  if (!/^[\w.,:/-]+$/.test(value)) return null;
  if (name === "COMPOSE_PROJECT_NAME") return `name: ${value}`;
  if (name === "COMPOSE_PROFILES") return `profiles: [${value.replaceAll(",", ", ")}]`;
  return name === "COMPOSE_FILE" ? `files: [${value.replaceAll(":", ", ")}]` : null;
}

/** Checks the keys of a stack that refer to its files, and its variables. `names` are the files within its source. */
export function fileProblems(
  spec: ComposeSpec,
  names: readonly string[],
  variables: ReadonlyMap<string, string>,
): readonly ResourceProblem[] {
  const reserved = [...variables].filter(([name, value]) => changesCompose(spec, name, value));
  const unknown = (key: string, listed: readonly string[], known = names): ResourceProblem[] =>
    listed
      .filter((name) => !known.includes(name))
      .map((name) =>
        resourceError("source-missing", key, `source has no ${name}`, "Name a file by its path within source."),
      );

  const directories = names.flatMap((name) => directoriesAbove(`/${name}`)).map((path) => path.slice(1));
  const paths = [...names, ...directories, ".", ".env"];
  const odd = (spec.files ?? []).filter(
    (name, index) => !/^\w[\w./-]*$/.test(name) || (index === 0 && name.includes("/")),
  );

  return [
    ...reserved.map(([name]) =>
      resourceError(
        "compose-unsupported",
        `env.${name}`,
        `${name} would change how Compose runs`,
        "Use the keys name, files and profiles instead.",
      ),
    ),
    ...unknown("templates", spec.templates ?? []),
    ...unknown("modes", Object.keys(spec.modes ?? {}), paths),
    ...unknown("owners", Object.keys(spec.owners ?? {}), paths),
    ...odd.map((name) =>
      resourceError(
        "invalid-value",
        "files",
        `${name} cannot be given to Compose`,
        "Use plain names, and keep the first file directly in source. To share a file with other stacks, declare it above them, and use include or extends.",
      ),
    ),
  ];
}
