import { isWithin } from "../../../kit/paths.ts";
import { listNames } from "./project-notes.ts";
import type { ProjectObstacle } from "./project-obstacle.ts";
import { ambientVariable, type ReadProject } from "./read-project.ts";

/** Returns the variables of `.env` whose values Compose takes from that file. */
export function comparableVariables({ running, variables }: ReadProject): readonly string[] {
  const isOverridden = (name: string): boolean =>
    name === "PATH" || name === "COMPOSE_PROJECT_NAME" || ambientVariable(name, running.directory) !== undefined;
  return [...variables.keys()].filter((name) => !isOverridden(name));
}

/**
 * A role writes `.env` again from the values that the import has read. If the node's Compose reads other values, that
 * would change them, so the project is left. `computed` are Compose's values.
 */
export function findMisreadVariables(
  project: ReadProject,
  computed: ReadonlyMap<string, string>,
): ProjectObstacle | null {
  const differing = comparableVariables(project).filter((name) => computed.get(name) !== project.variables.get(name));
  if (differing.length === 0) return null;
  return {
    reason: "variables-differ",
    detail: `Compose reads ${listNames(differing)} in ${project.running.directory}/.env differently from rollcall`,
    next: "Look for invisible characters and CR line ends with cat -A. Write the value that the containers have in single quotes. Then import again.",
  };
}

/**
 * A role reads `~` as root's home, so it mounts other directories than a person's `docker compose up`. `preview` are the
 * containers that Compose would replace when root runs it.
 */
export function findMisreadHome(
  { mounts, sources, variables, running }: ReadProject,
  preview: readonly string[] | null,
): ProjectObstacle | null {
  const text = [...Array.from(sources.values(), (source) => source.text), ...variables.values()].join("\n");
  const paths = [...mounts.left]
    .filter(([path]) => isWithin(path, "/root") && !isWithin(path, running.directory) && !text.includes(path))
    .filter(([, { reason }]) => Boolean(preview?.length) || reason === "missing")
    .map(([path]) => path);
  if (paths.length === 0 || !/~([/:"']|$)/m.test(text)) return null;
  return {
    reason: "invalid",
    detail: `it mounts ${listNames(paths.map((path) => path.replace("/root", "~")))}, and ~ depends on who runs Compose`,
    next: "Write the directory out on the node, which restarts nothing. Then import again.",
  };
}
