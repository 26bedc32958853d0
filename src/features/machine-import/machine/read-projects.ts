import type { NodeTarget } from "../../../model/node/node.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import { NO_QUERIES } from "../../../model/node/node-query.ts";
import type { ProbeQuery } from "../../../model/node/probe.ts";
import type { NodeFailure, Transport } from "../../../ports/transport.ts";
import { parsePreview, previewQuery } from "../../../shell/compose/project/preview-project.ts";
import { parseVariables, variablesQuery } from "../../../shell/compose/project/read-variables.ts";
import { type CheckoutOrigin, checkoutQuery, parseCheckout } from "../../../shell/queries/checkout-origin.ts";
import { type MainProcess, mainProcessQuery, parseMainProcess } from "../../../shell/queries/main-processes.ts";
import { comparableVariables, findMisreadHome, findMisreadVariables } from "../projects/misread-variables.ts";
import { NodeFiles } from "../projects/node-files.ts";
import { possibleCheckoutsOf } from "../projects/own-application.ts";
import { isObstacle, type ProjectObstacle } from "../projects/project-obstacle.ts";
import { nameWithin, type ReadProject, readProject } from "../projects/read-project.ts";
import { isRunning, type RunningProject } from "../projects/running-project.ts";

export interface ProjectReading {
  readonly running: RunningProject;
  readonly project: ReadProject | ProjectObstacle;
  /** Set if Compose reads other variables or another home than rollcall does. */
  readonly misread: ProjectObstacle | null;
  /** The containers that Compose would create, replace or remove, or null if it could not tell. */
  readonly preview: readonly string[] | null;
  /** The main process of each service that runs. */
  readonly processes: ReadonlyMap<string, MainProcess>;
  /** The checkouts from which it builds. */
  readonly checkouts: readonly CheckoutOrigin[];
}

export interface ProjectReadings {
  readonly kind: "read";
  readonly node: NodeFiles;
  readonly projects: readonly ProjectReading[];
}

/** Each level of `include` takes two round trips, and the mounts take four. */
const MAX_ROUNDS = 30;

/** Reads the files of Compose projects without changing anything. All projects share each round trip. */
export async function readProjects(
  running: readonly RunningProject[],
  unpublishedImages: readonly string[],
  target: NodeTarget,
  transport: Transport,
): Promise<ProjectReadings | NodeFailure> {
  const node = new NodeFiles();
  const readAll = () =>
    running.map((project) => ({ running: project, project: readProject(project, node, unpublishedImages) }));
  let results = readAll();
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const queries = node.takeQueries();
    if (queries === null) break;
    const answer = await transport.observe(target, queries);
    if (answer.kind === "failure") return answer;
    node.add(queries, answer.facts);
    results = readAll();
  }

  const probes = results.flatMap(({ project }) => (isObstacle(project) ? [] : queriesOf(project)));
  const answer = probes.length === 0 ? null : await transport.observe(target, { ...NO_QUERIES, probes });
  if (answer?.kind === "failure") return answer;
  return { kind: "read", node, projects: results.map((result) => withAnswers(result, answer?.facts ?? {})) };
}

function queriesOf(project: ReadProject): readonly ProbeQuery[] {
  return [
    ...[previewOf(project), variablesOf(project)].filter((query) => query !== null),
    ...project.running.containers.filter(isRunning).map(({ name }) => mainProcessQuery(name)),
    ...possibleCheckoutsOf(project).map(checkoutQuery),
  ];
}

function withAnswers(
  { running, project }: Pick<ProjectReading, "running" | "project">,
  facts: Pick<NodeFacts, "probes">,
): ProjectReading {
  const containers = running.containers.filter(isRunning);
  const processes = new Map(
    containers.map(({ name, origin }) => [origin?.service ?? "", parseMainProcess(name, facts)]),
  );
  const paths = isObstacle(project) ? [] : possibleCheckoutsOf(project);
  const checkouts = paths.map((path) => parseCheckout(path, facts)).filter((checkout) => checkout !== null);
  const uncompared = { running, project, processes, checkouts, misread: null, preview: null };
  if (isObstacle(project)) return uncompared;

  const variables = variablesOf(project);
  const computed = variables === null ? new Map<string, string>() : parseVariables(variables, facts);
  if (computed === null) return uncompared;

  const query = previewOf(project);
  const preview = query && parsePreview(query, facts);
  const misread = findMisreadVariables(project, computed) ?? findMisreadHome(project, preview);
  return { ...uncompared, misread, preview };
}

function variablesOf(project: ReadProject): ProbeQuery | null {
  const names = comparableVariables(project);
  return names.length === 0 ? null : variablesQuery(project.running.directory, names);
}

/** Returns null for names that a shell would split. Validation refuses those later. */
function previewOf({ running: { name, directory, files }, profiles }: ReadProject): ProbeQuery | null {
  const names = files.map((path) => nameWithin(path, directory));
  const isPlain = [name, ...names, ...profiles].every((word) => /^\w[\w./-]*$/.test(word));
  return isPlain ? previewQuery({ name, directory, files: names, profiles }) : null;
}
