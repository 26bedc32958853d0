import { NO_QUERIES, type NodeQueries } from "../../model/node/node-query.ts";
import { describeContainers, plannedContainers } from "../../model/node/planned-container.ts";
import { shippedListDigest, stackRecordHeader, stackRecordPath } from "../../model/node/stack-facts.ts";
import { checkSwitches, restartStack } from "../../shell/compose/stack-operations.ts";
import { putFile } from "../../simulation/files/file-operations.ts";
import { disownStack, replayRemainingStack } from "../../simulation/stacks/disown-stack.ts";
import { simulateStackRemoval } from "../../simulation/stacks/stack-operations.ts";
import { undoWaitingEdits } from "../../simulation/stacks/stop-stack.ts";
import type { Service } from "../capabilities/managed-service.ts";
import type { DeclaredResource, ResourceProblem } from "../contract.ts";
import { mayAwaitData } from "../data/awaited-data.ts";
import type { DeclaredStorage } from "../data/data-set.ts";
import { withData } from "../data/with-data.ts";
import { requiredWhenPresent } from "../key-problems.ts";
import { pathProblems } from "../paths/path-problems.ts";
import type { ResourceType } from "../resource-type.ts";
import { COMPOSE_DOCS } from "./compose-docs.ts";
import { type ComposeSpec, composeSchema, modelOf, placeOf, stackServiceName } from "./compose-spec.ts";
import { withPresentPolicy } from "./data/data-policy.ts";
import { describeHiddenFiles } from "./data/hidden-files.ts";
import { codeOfStack, whyReleaseIsIrreversible } from "./data/irreversible-release.ts";
import { missingMountProblems } from "./data/mounted-files.ts";
import { dataCommandsOf, mountQueries, STACK_DATA } from "./data/stack-data.ts";
import { isStoppedStack } from "./find-stack.ts";
import { unreadableFileProblems } from "./private-files.ts";
import type { ServiceModel } from "./project/stack-model.ts";
import { neededReloads, type Surroundings, switchOf } from "./proxy/callers.ts";
import { keptValidationsOf, reloadOf } from "./proxy/reloads.ts";
import { startsFirst, switchCheck } from "./proxy/start-first.ts";
import { compareStack, secretRefsOfServices, secretRefsOfStack } from "./release/compare-stack.ts";
import { usedPaths } from "./release/former-files.ts";
import { stackActions } from "./release/stack-actions.ts";
import { existsOnNode, observeStack, stackOnNode, stackState } from "./release/stack-state.ts";
import { triggeredServices, triggerProblems } from "./release/stack-triggers.ts";
import { completeStack, expandStack } from "./stack-parts.ts";

const ENGINE_ASSETS = [
  ...["docker.service", "docker.socket", "containerd.service", "podman.socket"].map((name) => `unit:${name}`),
  ...["docker.io", "docker-ce", "docker-compose", "docker-compose-plugin", "podman"].map((name) => `package:${name}`),
];

const stack: ResourceType<ComposeSpec> = {
  type: "compose",
  summary: "A Compose stack: its files, its variables and its containers.",
  query: "`docker ps` and `docker inspect`, once for all stacks; what rollcall has recorded of each stack",
  docs: COMPOSE_DOCS,
  schema: composeSchema,
  state: ({ state }) => state,
  problems,
  writes: () => [],
  assets: ({ name }) => [stackServiceName(name)],
  needs: (spec) => ({ paths: spec.state === "absent" ? [] : [spec.directory, ...mountedDirectories(spec)] }),
  stands: ({ spec }, facts) => existsOnNode(stackOnNode(spec.name, facts)),
  leftover: { runsOn: (spec) => [...ENGINE_ASSETS, ...[...usedPaths(spec)].map((path) => `path:${path}`)] },
  removal: ({ name, state }) => {
    if (state === "stopped") return "stays";
    return state === "absent" ? null : { name, state: "absent" };
  },
  queries: (spec, _secrets, bound) => ({
    ...NO_QUERIES,
    stacks: [spec.name],
    ...(spec.derived && {
      stackFiles: { [spec.name]: spec.derived.files },
      stackLists: { [spec.name]: shippedListDigest(spec.derived.shipped) },
      stackNetworks: Object.keys(spec.ensure_networks ?? {}),
    }),
    ...storageQuery(spec, bound !== undefined && mayAwaitData(bound)),
    ...(bound && mayAwaitData(bound) && { probes: mountQueries(spec) }),
  }),
  observe: ({ spec }, facts) => observeStack(spec, facts),
  compare: compareStack,
  actions: stackActions,
  describe: (_spec, finding) => describeContainers(finding),
  service: { of: stackService },
  triggers: {
    causedBy: ({ spec }, other) =>
      spec.state === "stopped" || triggeredServices(spec, other).length === 0
        ? null
        : { unit: stackService(spec).name, how: "restart" },
  },
  content: { source: ({ source }) => source },
  sequence: { guards: true, readsEarlier: () => true },
  composite: { expand: expandStack, complete: completeStack },
  binding: {
    bind: (resource, { secrets, usersOfSecret }) => ({ ...resource, secrets, usersOfSecret }),
    secretRefs: secretRefsOfStack,
    heldSecretRefs: secretRefsOfServices,
  },
  scripts: { runs: dataCommandsOf },
  reporting: { remarks: ({ spec }, facts) => describeHiddenFiles(spec, stackOnNode(spec.name, facts)) },
  simulation: {
    seed: (node, { name, directory }, isLeaving) => {
      if (isLeaving) putFile(node, stackRecordPath(name), stackRecordHeader({ role: "-", directory, files: [] }));
    },
    // The plan repeats any other drift as the audit found it.
    replay: (node, { name, state, directory }, observed, params) => {
      if (typeof name !== "string") return;
      const adopted = plannedContainers({ params }).filter(({ reason }) => reason === "adopted");
      if (observed === null) simulateStackRemoval(node, { name });
      else if (state === "absent") replayRemainingStack(node, name, String(directory), observed);
      else if (adopted.length > 0) disownStack(node, name, observed, adopted);
      else undoWaitingEdits(node, name, plannedContainers({ params: { containers: params.waiting } }));
    },
  },
  disruption: {
    interrupts: ({ verb, params }) => {
      if (verb === "remove" || verb === "stop") return "stop";
      if (params.restart === true) return "restart";
      return params.reload === true ? "reload" : null;
    },
  },
  rollback: { whyIrreversible: whyReleaseIsIrreversible, codeOf: codeOfStack, withPresentPolicy },
};

/** The `compose` resource type, which runs a Compose project from the repository's files. */
export const compose = withData(stack, STACK_DATA);

function storageQuery(spec: ComposeSpec, mayWait: boolean): Pick<NodeQueries, "stackStorage"> {
  const holders = modelOf(spec).services.filter(({ holdsData }) => holdsData);
  const saved = mayWait ? modelOf(spec).storage.filter(isAlwaysRead) : [];
  const sources = [...holders.flatMap(({ storage }) => storage), ...saved].flatMap(({ source }) => source ?? []);
  return holders.length + saved.length === 0 ? {} : { stackStorage: { [spec.name]: sources } };
}

function problems(
  resource: DeclaredResource<ComposeSpec>,
  siblings: readonly DeclaredResource[],
): readonly ResourceProblem[] {
  const { spec } = resource;
  if (spec.state === "absent") return [];
  if (spec.derived === undefined) return requiredWhenPresent(spec, "source");

  return [
    ...pathProblems(spec.directory),
    ...spec.derived.problems,
    ...triggerProblems(resource, siblings),
    ...missingMountProblems(resource, siblings),
    ...unreadableFileProblems(resource, siblings),
  ];
}

/** These hold data or settings that no resource need declare, and that a `purge` must therefore be told about. */
function mountedDirectories(spec: ComposeSpec): readonly string[] {
  return modelOf(spec).services.flatMap(({ mounts }) =>
    mounts.filter(({ kind }) => kind === "path").map(({ source }) => source),
  );
}

function stackService(spec: ComposeSpec): Service {
  const services = modelOf(spec).services.filter(({ isJob }) => !isJob);
  return {
    name: { name: stackServiceName(spec.name), user: null },
    parts: services.map(({ name }) => `${stackServiceName(spec.name)}/${name}`),
    isStarted: spec.state === "present",
    isStopped: spec.state === "stopped",
    runsCode: true,
    state: (facts) => stackState(spec, facts),
    restart: (resources, parts, facts) => {
      const selected = services.filter(({ name }) => parts.includes(name));
      const running = resources.filter((resource) => !isStoppedStack(resource));
      return stackRestart(spec, selected, { resources: running, containers: facts.stacks?.containers ?? [] });
    },
    validations: (role) => keptValidationsOf(spec, role),
    stack: {
      name: spec.name,
      services: modelOf(spec).services,
      restartedWith: (isSelected) => withFollowers(services, isSelected),
    },
  };
}

/** A service follows one whose namespaces it uses, or on which it depends with `restart: true`. */
function withFollowers(services: readonly ServiceModel[], isSelected: (service: string) => boolean): readonly string[] {
  const names = services.map(({ name }) => name);
  const restarted = new Set(names.filter(isSelected));

  // The loop also visits the names that it adds, and so finds the followers of followers.
  for (const leader of restarted) {
    for (const { name, joins, restartsWith } of services) {
      if (joins.includes(leader) || restartsWith.includes(leader)) restarted.add(name);
    }
  }
  return names.filter((name) => restarted.has(name));
}

function stackRestart(
  spec: ComposeSpec,
  services: readonly ServiceModel[],
  around: Surroundings,
): ReturnType<Service["restart"]> {
  const switched = services.filter((service) => startsFirst(spec, service));
  const restarted = services.map((service) => {
    const { name, image, holdsData } = service;
    const validate = reloadOf(spec, service)?.validate;
    return switched.includes(service)
      ? { name, image, holdsData, validate, switched: switchOf(spec, service, around) }
      : { name, image, holdsData, validate, reloads: neededReloads(spec, service, around).now };
  });

  // A service that stops first may be down already, which keeps its proxy from reloading.
  const reloads = switched.flatMap((service) => neededReloads(spec, service, around).now);
  return {
    validation: switched.length === 0 ? [] : [checkSwitches(switchCheck(spec, switched, switched, reloads))],
    operations: [restartStack({ stack: placeOf(spec), services: restarted })],
  };
}

/** A path outside the backups may be a share that hangs, so only `mountQueries` reads it. */
function isAlwaysRead({ use, source }: DeclaredStorage): boolean {
  return use === "covered" || use === "possible" || (use === "external" && !source?.startsWith("/"));
}
