import { isWithin } from "../../../kit/paths.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { CompareContext, DeclaredResource, ResourceProblem, RestartTrigger } from "../../contract.ts";
import { declaredPath, wholeFileContent } from "../../paths/declared-path.ts";
import { resourceError } from "../../paths/path-problems.ts";
import { declaredTriggerFor, findTriggerAssets } from "../../unit-notices.ts";
import { type ComposeSpec, modelOf, stackServiceName } from "../compose-spec.ts";
import type { Mount, ServiceModel } from "../project/stack-model.ts";
import { canReload } from "../proxy/reloads.ts";

/** Returns the names by which `restarts` reaches a service: the stack's, and the stack's followed by its own. */
function namesOf(spec: ComposeSpec, { name }: ServiceModel): readonly string[] {
  return [stackServiceName(spec.name), `${stackServiceName(spec.name)}/${name}`];
}

/**
 * Returns whether a service reads a file. Outside the stack's directory only a mount of that one file counts, which
 * would otherwise keep showing the replaced file.
 */
function mounts({ directory }: ComposeSpec, service: ServiceModel, path: string): boolean {
  return service.mounts.some(
    ({ source }) => source === path || (isWithin(source, directory) && isWithin(path, source)),
  );
}

/** The entrypoints of images run or render these files once, at the start. */
const READ_AT_START =
  /^\/docker-entrypoint|entrypoint\.sh$|^\/etc\/nginx\/templates\/|^\/(etc\/cont-init|custom-cont-init)\.d\//;

/**
 * Returns what a service needs to use a changed file. It sees a replaced file that it mounts singly only after a restart.
 * The stack's own are written in place.
 */
function howToShow(service: ServiceModel, path: string): RestartTrigger["how"] {
  const needsRestart = ({ kind, source, target }: Mount): boolean =>
    (source === path && kind !== "shipped") ||
    (isWithin(path, source) && READ_AT_START.test(target + path.slice(source.length)));
  return service.mounts.some(needsRestart) ? "restart" : "reload";
}

/** Returns what a change of another resource asks of a service, once for each way in which it reaches it. */
function triggersOf(spec: ComposeSpec, service: ServiceModel, other: DeclaredResource): RestartTrigger["how"][] {
  const isFile = wholeFileContent(other) !== null || ["env", "line", "block"].includes(other.spec.type);
  const path = isFile ? declaredPath(other) : null;
  return [
    ...namesOf(spec, service).flatMap((name) => declaredTriggerFor(name, other.spec) ?? []),
    ...(path !== null && mounts(spec, service, path) ? [howToShow(service, path)] : []),
  ];
}

/** Returns the services that a change of another resource restarts or reloads. Jobs are never among them. */
export function triggeredServices(spec: ComposeSpec, other: DeclaredResource): readonly string[] {
  return modelOf(spec)
    .services.filter((service) => !service.isJob && triggersOf(spec, service, other).length > 0)
    .map((service) => service.name);
}

/** What other resources ask of a service. */
export interface DueRestart {
  readonly how: RestartTrigger["how"];
  /** The ids of those resources. */
  readonly because: readonly string[];
}

/** Finds the services whose restart or reload is due, from this run or an interrupted one. */
export function dueRestarts(
  spec: ComposeSpec,
  facts: NodeFacts,
  context: CompareContext,
): ReadonlyMap<string, DueRestart> {
  const { changing, everyResource = context.siblings } = context;
  const pending = facts.pending.get(stackServiceName(spec.name))?.because ?? [];
  const changed = [...changing].flatMap((asset) => /^path:(.*)/s.exec(asset)?.[1] ?? []);
  const withPath = (path: string): readonly DeclaredResource[] =>
    everyResource.filter((resource) => declaredPath(resource) === path);
  const withId = (id: string): readonly DeclaredResource[] =>
    everyResource.filter((resource) => resource.spec.id === id);

  const services = modelOf(spec).services.filter(({ isJob }) => !isJob);
  const due = services.map((service): readonly [string, DueRestart] => {
    const causesAmong = (resources: readonly DeclaredResource[], id: string): readonly Cause[] =>
      resources.flatMap((resource) => triggersOf(spec, service, resource).map((how) => ({ how, id })));

    // A resource that is no longer declared is known only by its path or its id.
    const ofPath = (path: string, id: string): readonly Cause[] =>
      mounts(spec, service, path) ? [{ how: howToShow(service, path), id }] : [];
    const ofPending = (id: string): readonly Cause[] => {
      const [, path] = /^(?:file|env):(\/.*)/s.exec(id) ?? [];
      if (withId(id).length > 0) return causesAmong(withId(id), id);
      return path === undefined || !isWithin(path, spec.directory) ? [{ how: "restart", id }] : ofPath(path, id);
    };

    const causes = [
      ...namesOf(spec, service).flatMap((name) => findTriggerAssets(changing, name)),
      ...changed
        .filter((path) => mounts(spec, service, path))
        .flatMap((path) =>
          withPath(path).length === 0 ? ofPath(path, `file:${path}`) : causesAmong(withPath(path), `file:${path}`),
        ),
      ...pending.flatMap(ofPending),
    ];
    const isReload = canReload(spec, service.name) && causes.every(({ how }) => how === "reload");
    return [service.name, { how: isReload ? "reload" : "restart", because: [...new Set(causes.map(({ id }) => id))] }];
  });
  return new Map(due.filter(([, { because }]) => because.length > 0));
}

interface Cause {
  readonly how: RestartTrigger["how"];
  readonly id: string;
}

/** Reports a resource of the same role that would restart the stack after its turn. */
export function triggerProblems(
  { spec }: DeclaredResource<ComposeSpec>,
  siblings: readonly DeclaredResource[],
): readonly ResourceProblem[] {
  const later = siblings.slice(siblings.findIndex((resource) => resource.spec.id === spec.id) + 1);
  return later
    .filter((resource) => triggeredServices(spec, resource).length > 0)
    .map((resource) =>
      resourceError(
        "trigger-after-unit",
        "",
        `${resource.spec.id} restarts the stack, and is declared below it`,
        "Move it above the stack.",
      ),
    );
}
