// A stack with `state: stopped` keeps its containers, files and storage as they are. Its edits wait until it starts again.

import { cached } from "../../../kit/cached.ts";
import { isWithin } from "../../../kit/paths.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import type { StackStop } from "../../../model/node/stack-change.ts";
import type { ContainerFact } from "../../../model/node/stack-facts.ts";
import type { DeclaredResource, ResourceFinding } from "../../contract.ts";
import { driftFinding } from "../../drift-finding.ts";
import { warningFinding } from "../../not-in-force.ts";
import { declaredPath } from "../../paths/declared-path.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import { isStoppedStack, presentStack } from "../find-stack.ts";
import { dependenciesOf } from "../project/stack-model.ts";
import { neededReloads, type Surroundings, whyProxyMayLose } from "../proxy/callers.ts";
import { isDeclaredChange, planContainers } from "./service-changes.ts";
import { existsOnNode, isStopped, stackOnNode } from "./stack-state.ts";

/** The reasons of the warnings from which a plan learns what the start of a stopped stack will release. */
export const WAITING_REASONS = ["edits-wait", "never-deployed"];

const NEVER_DEPLOYED =
  "is stopped, and has never run on this machine; with state: present it is installed, or waits for the restore of its data";

export function compareStoppedStack(
  resource: DeclaredResource<ComposeSpec>,
  facts: NodeFacts,
  around: Surroundings,
): ResourceFinding | null {
  const stack = stackOnNode(resource.spec.name, facts);
  if (!existsOnNode(stack)) return warningFinding("never-deployed", NEVER_DEPLOYED);

  const waiting =
    stack.record === null
      ? []
      : planContainers(resource, stack, facts, new Map(), [], new Set()).filter(isDeclaredChange);
  const names = abbreviateList(waiting.map(({ service }) => service));
  const waits = `the edits of ${names} wait for state: present`;

  const active = stack.containers.filter((container) => !isHeldDown(container));
  const services = new Set([...active.map(({ service }) => service), ...(stack.leftovers ?? [])]);
  if (services.size === 0) {
    const warning = warningFinding("edits-wait", `is stopped, so ${waits}`);
    return waiting.length === 0 ? null : { ...warning, params: { ...warning.params, waiting } };
  }

  const reason = active.length > 0 && active.every(isStopped) ? "restartable" : "running";
  const proxies = findResolvingStacks(resource.spec, around);
  const notes = ["its files and volumes stay"];
  if (waiting.length > 0) notes.push(waits);
  if (proxies.length > 0)
    notes.push(
      `the proxy of ${abbreviateList(proxies)} may fail at its next reload or start if it names a stopped service, so remove that site too`,
    );

  return driftFinding("stop", [reason], {
    service: resource.spec.name,
    containers: [...services].sort().map((service): PlannedContainer => ({ service, action: "stop", reason })),
    notes,
    waiting: waiting.length === 0 ? undefined : waiting,
  });
}

/** Returns the other stacks with a proxy that, like nginx, looks the names of this one up when it loads its files. */
function findResolvingStacks(spec: ComposeSpec, { resources, containers }: Surroundings): readonly string[] {
  const { services } = modelOf(spec);
  const own = services.map(({ name }) => name);
  const resolves = (around: Surroundings): boolean =>
    services.some(
      (service) =>
        neededReloads(spec, service, around).now.some(({ isOwnStack }) => !isOwnStack) ||
        whyProxyMayLose(spec, service, around, own) !== undefined,
    );

  return resources
    .filter((other) => other.spec.type === "compose" && resolves({ resources: [other], containers }))
    .map((other) => (other.spec as ComposeSpec).name);
}

/** A start of Docker also starts a stopped container with `restart: always`. */
function isHeldDown(container: ContainerFact): boolean {
  return ["exited", "created", "dead"].includes(container.status) && container.isRestartOff === true;
}

/** A service stops before those that it depends on. Many use a database without saying so, so those stop late too. */
export function planStop(spec: ComposeSpec): StackStop {
  const { services } = modelOf(spec);
  const databases = services.filter(({ isDatabase }) => isDatabase).map(({ name }) => name);
  const late = dependenciesOf(databases, services);
  const rankOf = (name: string): number =>
    (late.has(name) ? services.length : 0) - dependenciesOf([name], services).size;

  const ordered = services.map(({ name }) => name).sort((a, b) => rankOf(a) - rankOf(b));
  return { name: spec.name, groups: [...Map.groupBy(ordered, rankOf).values()] };
}

const waitingParts = new WeakMap<readonly DeclaredResource[], ReadonlySet<DeclaredResource>>();

/** Returns the files of a role's stopped stacks, which are neither compared nor written. Those that a running stack reads are. */
export function findWaitingParts(resources: readonly DeclaredResource[]): ReadonlySet<DeclaredResource> {
  return cached(waitingParts, resources, () => {
    if (!resources.some(isStoppedStack)) return new Set();

    const stacks = resources.map(presentStack).filter((stack) => stack !== undefined);
    const read = stacks.filter(({ state }) => state === "present").flatMap((stack) => modelOf(stack).outerPaths);
    const paths = stacks
      .filter(({ state }) => state === "stopped")
      .flatMap((stack) => [...modelOf(stack).shipped, `${stack.directory}/.env`])
      .filter((path) => !read.some((outer) => isWithin(path, outer)));

    const waiting = new Set<string | null>(paths);
    return new Set(resources.filter((resource) => waiting.has(declaredPath(resource))));
  });
}

/** Returns a stopped stack as it was declared while it ran, and any other resource unchanged. */
export function asRunning(resource: DeclaredResource): DeclaredResource {
  const spec = { ...resource.spec, state: "present" };
  return isStoppedStack(resource) ? { ...resource, spec } : resource;
}
