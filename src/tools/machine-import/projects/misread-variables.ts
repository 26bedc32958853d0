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
