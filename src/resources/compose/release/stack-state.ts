import { type NodeFacts, STABLE_AFTER_MS } from "../../../model/node/node-facts.ts";
import {
  type ContainerFact,
  type ProjectOrigin,
  START_GRACE_SECONDS,
  type StackRecord,
} from "../../../model/node/stack-facts.ts";
import type { ServiceState } from "../../capabilities/managed-service.ts";
import type { ObservedResourceState } from "../../contract.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";

/** What a node has of one stack. */
export interface StackOnNode {
  readonly record: StackRecord | null;
  readonly containers: readonly ContainerFact[];
  /** The services whose switch was interrupted. */
  readonly leftovers?: readonly string[] | undefined;
  readonly origin?: ProjectOrigin | undefined;
  /** Whether `state: stopped` has taken the restart policies of its containers away. */
  readonly wasStopped?: boolean | undefined;
  readonly starts: () => readonly Start[];
}

export function stackOnNode(name: string, facts: NodeFacts): StackOnNode {
  const { stacks } = facts;
  return {
    starts: () => startsOn(facts),
    record: stacks?.records.get(name) ?? null,
    containers: stacks?.containers.filter(({ stack }) => stack === name) ?? [],
    leftovers: stacks?.leftovers?.filter(({ stack }) => stack === name).map(({ service }) => service),
    wasStopped: stacks?.stopped?.includes(name),
    origin: stacks?.origins?.get(name),
  };
}

export function existsOnNode({ record, containers, leftovers = [] }: StackOnNode): boolean {
  return record !== null || containers.length > 0 || leftovers.length > 0;
}

/** A container that the engine is about to restart is not stopped. */
export function isStopped({ status }: ContainerFact): boolean {
  return status !== "running" && status !== "restarting";
}

/** Something that has started on the node without crashing. */
interface Start {
  /** The stack and the service of a container. A systemd service has neither. */
  readonly stack?: string | null;
  readonly service?: string | null;
  readonly ageMs: number;
}

/** Returns the starts that a container may have waited for. */
function startsOn({ stacks, units }: NodeFacts): readonly Start[] {
  const services = [...units.values()].flatMap(({ id, subState, restarts, activeForMs: ageMs }) =>
    subState === "running" && restarts === 0 && ageMs !== null && !ENGINE.test(id) ? { ageMs } : [],
  );
  return [...(stacks?.containers.filter(({ restarts }) => restarts === 0) ?? []), ...services];
}

const ENGINE = /^(docker|containerd)\./;

/**
 * Returns whether a container's last start followed a crash. A crash right after another service has started
 * does not count, because the engine ignores `depends_on` at boot, and many programs exit until their database answers.
 */
export function hasRestartedAfterCrash(container: ContainerFact, { starts }: StackOnNode): boolean {
  const wasStarting = ({ stack, service, ageMs }: Start): boolean =>
    (stack !== container.stack || service !== container.service) &&
    Math.abs(ageMs - container.ageMs) <= START_GRACE_SECONDS * 1000;
  return container.restarts > 0 && container.lastExit !== "intended" && !starts().some(wasStarting);
}

/** Returns whether a container has crashed, and either waits for its restart or was restarted while it was watched. */
function hasJustCrashed({ status, replaced, lastExit }: ContainerFact): boolean {
  return lastExit !== "intended" && (status === "restarting" || replaced);
}

export function isContainerCrashLooping(container: ContainerFact, stack: StackOnNode): boolean {
  const { status, lastExit, ageMs } = container;
  if (hasJustCrashed(container)) return true;
  return (
    status === "running" &&
    ageMs < STABLE_AFTER_MS &&
    lastExit !== "forgotten" &&
    hasRestartedAfterCrash(container, stack)
  );
}

/** Returns the state of the services that are meant to keep running. */
export function stackState(spec: ComposeSpec, facts: NodeFacts): ServiceState | null {
  if (facts.stacks === undefined) return null;

  const stack = stackOnNode(spec.name, facts);
  const { record, containers: all } = stack;
  const { services } = modelOf(spec);
  const isJob = (name: string): boolean => services.some((service) => service.name === name && service.isJob);

  // Before a change and after its rollback, the node has the services of another version.
  const names = record === null ? all.map(({ service }) => service) : [...record.services.keys()];
  const expected = names.filter((name) => !isJob(name));
  const containers = all.filter(({ service }) => expected.includes(service));
  const crashed = containers.find(
    (container) =>
      hasJustCrashed(container) ||
      container.health === "unhealthy" ||
      (isStopped(container) && container.exitCode !== 0),
  );

  const looping = containers.find((container) => isContainerCrashLooping(container, stack));
  const exited = containers.find(({ status }) => status === "exited");
  const hasContainer = (name: string): boolean => containers.some(({ service }) => service === name);
  const failing = containers.filter(
    (container) =>
      isStopped(container) || container.health === "unhealthy" || isContainerCrashLooping(container, stack),
  );

  return {
    failingParts: expected.filter((name) => !hasContainer(name) || failing.some(({ service }) => service === name)),
    cutOffParts: containers.filter(({ isCutOff }) => isCutOff).map(({ service }) => service),
    isUp: containers.length > 0 && expected.every(hasContainer) && !containers.some(isStopped),
    isInactive: facts.stacks.engine !== "unreachable" && all.every(isStopped),
    isCrashLooping: looping !== undefined,
    restarts: containers.reduce((sum, { restarts }) => sum + restarts, 0),
    isJob: services.length > 0 && services.every((service) => service.isJob),
    // A container that crashes between two runs must not make an interrupted restart look finished.
    instance: containers.map(({ invocation }) => invocation).sort()[0] ?? "",
    isHalfStarted: (stack.record?.moving.length ?? 0) > 0,
    crashed: crashed === undefined ? null : { name: `${crashed.service} of compose:${spec.name}`, log: crashed.said },
    exit: exited && describeExit(exited),
    log: (crashed ?? looping ?? exited)?.said ?? [],
    bootAdvice: containers.some(isStopped) ? "give each of its services restart: unless-stopped" : null,
  };
}

function describeExit({ service, exitCode }: ContainerFact): string {
  return `${service} exited with status ${exitCode}${exitCode === 0 ? `; if it is meant to end, give the stack oneshots: [${service}]` : ""}`;
}

/** Returns what reports show of a stack. Restart counts and container ids are left out, because they change by themselves. */
export function observeStack(spec: ComposeSpec, facts: NodeFacts): ObservedResourceState | null {
  const engine = facts.stacks?.engine ?? "unreachable";
  const stack = stackOnNode(spec.name, facts);
  if (engine === "stopped" || engine === "unreachable") return { active: null, engine };
  if (!existsOnNode(stack)) return null;
  const containers = stack.containers.map(({ service, status, health, imageId }) => {
    const state = status === "restarting" ? "running" : status;
    return [service, { state, image_id: imageId, ...(health === "unhealthy" && { health }) }] as const;
  });
  return { active: stackState(spec, facts)?.isUp === true, containers: Object.fromEntries(containers) };
}
