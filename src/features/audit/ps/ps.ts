import type { DesiredState } from "../../../desired/desired-state.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import { inParallel } from "../../../kit/in-parallel.ts";
import { OUTCOMES } from "../../../model/node/node-outcome.ts";
import { readObservedState } from "../../../observed/read-observed-state.ts";
import { type CommandResult, EXIT, refused } from "../../../output/result.ts";
import { loadState } from "../../../workspace/load-state.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { selectNodes } from "../../../workspace/select-nodes.ts";
import type { Selection } from "../../../workspace/selectors.ts";
import { readRunning } from "./read-running.ts";
import { renderRunning } from "./render-running.ts";
import { runningJson } from "./running-json.ts";
import type { RunningNode } from "./running-node.ts";
import { UNKNOWN_STATE } from "./service-rows.ts";

type PsPorts = Pick<Ports, "repository" | "open" | "store">;

/** Runs `ps`, which shows what runs on nodes. It reads no secret, takes no lock and records nothing. */
export async function runPs(ports: PsPorts, selection: Selection): Promise<CommandResult> {
  const state = loadState(await ports.repository.workingTree());
  if ("exitCode" in state) return { ...state, exitCode: EXIT.notObserved };

  const run = ports.open(state.fleet.rollout.parallel);
  const selected = selectNodes(state, selection, { valueOf: () => null, hash: () => "" }, run.clock.now());
  if ("code" in selected) return refused(selected, EXIT.usage);

  const read = await inParallel(selected.works, run.parallel, (work) => readRunning(work, run));
  const needsRecord = read.some(isUnanswered) || selected.works.some(({ node }) => node.profiles.length > 0);
  const nodes = needsRecord ? await withRecordedFacts(ports, state, read) : read;
  const exitCode = psExitCode(nodes);
  return {
    exitCode,
    document: runningJson(exitCode === EXIT.ok, nodes),
    text: (paint) => renderRunning(nodes, run.clock.now(), paint),
  };
}

function isUnanswered({ outcome }: RunningNode): boolean {
  return outcome !== "read" && !OUTCOMES[outcome].observed;
}

function psExitCode(nodes: readonly RunningNode[]): number {
  const read = nodes.filter((node) => node.outcome === "read");
  if (nodes.some(isUnanswered) || (nodes.length > 0 && read.length === 0)) return EXIT.notObserved;

  const faulty = read.flatMap(({ services }) => services).filter(({ fault }) => fault !== null);
  if (faulty.some(({ state }) => state === UNKNOWN_STATE)) return EXIT.notObserved;
  return faulty.length > 0 ? EXIT.failed : EXIT.ok;
}

/**
 * Adds when a silent node last answered, and the versions of services, whose commands `ps` must not run because they
 * come from the working tree. The result stands without them, because the remote may be on the node that is down.
 */
async function withRecordedFacts(
  { store }: PsPorts,
  { fleet }: DesiredState,
  nodes: readonly RunningNode[],
): Promise<readonly RunningNode[]> {
  try {
    const { observed, live } = await store(fleet.observedBranch).read();
    const { heartbeats, reports } = readObservedState(observed, live);
    return nodes.map((node) =>
      node.outcome === "read"
        ? { ...node, versions: reports.get(node.node)?.versions }
        : { ...node, answeredAt: heartbeats.get(node.node)?.observed_at },
    );
  } catch (error) {
    if (!(error instanceof ExpectedError)) throw error;
    return nodes;
  }
}
