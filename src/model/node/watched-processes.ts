import type { NodeFacts } from "./node-facts.ts";

/** What a health wait and later checks follow of a systemd unit or a container. */
export interface WatchedProcess {
  /** The unit's key, or the container's id. */
  readonly key: string;
  /** Whether it has a process that should keep running. */
  readonly isRunning: boolean;
  readonly invocation: string;
  readonly restarts: number;
  readonly replaced: boolean;
}

type Watched = Pick<NodeFacts, "units" | "stacks">;

export function watchedProcesses({ units, stacks }: Watched): readonly WatchedProcess[] {
  const ofUnits = Array.from(units, ([key, { subState, invocation, restarts, replaced }]) => {
    return { key, isRunning: key.endsWith(".service") && subState === "running", invocation, restarts, replaced };
  });
  const ofContainers = (stacks?.containers ?? []).map(({ id, status, invocation, restarts, replaced }) => {
    return { key: id, isRunning: status === "running", invocation, restarts, replaced };
  });
  return [...ofUnits, ...ofContainers];
}

export function runningInvocations(facts: Watched): readonly string[] {
  return watchedProcesses(facts).flatMap(({ isRunning, invocation }) => (isRunning ? invocation : []));
}

/** Decides again which processes have been replaced by a restart. */
export function withReplacedProcesses<Facts extends Watched>(
  facts: Facts,
  isReplaced: (process: WatchedProcess) => boolean,
): Facts {
  const keys = new Set(watchedProcesses(facts).flatMap((process) => (isReplaced(process) ? process.key : [])));
  const mark = <Fact extends { readonly replaced: boolean }>(key: string, fact: Fact): Fact =>
    fact.replaced === keys.has(key) ? fact : { ...fact, replaced: keys.has(key) };
  const { units, stacks } = facts;

  return {
    ...facts,
    units: new Map(Array.from(units, ([key, fact]) => [key, mark(key, fact)])),
    ...(stacks && {
      stacks: { ...stacks, containers: stacks.containers.map((container) => mark(container.id, container)) },
    }),
  };
}

/** Marks the running processes that were not among `running` when the health wait began. */
export function withProcessesStartedSince<Facts extends Watched>(facts: Facts, running: ReadonlySet<string>): Facts {
  return withReplacedProcesses(facts, ({ isRunning, invocation }) => isRunning && !running.has(invocation));
}
