import { KNOWN_HOSTS } from "../../../desired/layout.ts";
import { nodeTarget } from "../../../engine/node/node-work.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { applyUnrecordedSteps } from "../../../engine/visit/apply-unrecorded-steps.ts";
import { type Hint, recommendCommand } from "../../../model/next-step.ts";
import type { NodeTarget } from "../../../model/node/node.ts";
import { NO_QUERIES } from "../../../model/node/node-query.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../../output/result.ts";
import { loadState } from "../../../workspace/load-state.ts";
import { loadMergedState } from "../../../workspace/merged-state.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { withFleetLock } from "../../../workspace/under-lock.ts";

export type LeavePorts = Pick<Ports, "repository" | "history" | "store" | "open">;

/** A node that was removed from the roster, with its last known settings. */
export interface FormerNode {
  readonly target: NodeTarget;
  /** The known_hosts content from before the removal, since another machine may have the address now. */
  readonly knownHosts: string;
  readonly observedBranch: string;
}

/** Finds a removed node in the git history. Returns a refusal if it is still declared or never existed. */
export async function findFormerNode(
  { repository, history }: Pick<LeavePorts, "repository" | "history">,
  name: string,
): Promise<FormerNode | CommandResult> {
  const merged = await loadMergedState(repository);
  if ("exitCode" in merged) return merged;

  const declared = merged.state.nodes.find((node) => node.name === name || node.aliases.includes(name));
  if (declared !== undefined) {
    const message = `${name} is still in the roster on main${declared.name === name ? "" : `, as ${declared.name}`}`;
    const hint = [{ ...recommendCommand("node remove", declared.name), after: ", and merge that first" }];
    return refused({ code: "still-declared", message, hint }, EXIT.refused);
  }

  const removal = await history.newestChange([`roster/nodes/${name}.yaml`]);
  const before = removal === null ? null : ((await history.commit(removal))?.firstParent ?? null);
  const files = before === null ? undefined : await repository.at(before);
  const state = files === undefined ? null : loadState(files);
  const node =
    state === null || "exitCode" in state ? undefined : state.nodes.find((candidate) => candidate.name === name);
  if (files === undefined || state === null || "exitCode" in state || node === undefined) {
    const hint = [{ do: "show-history", after: " for the nodes that there were" }] as const;
    return refused({ code: "unknown-node", message: `there never was a node ${name} on main`, hint }, EXIT.refused);
  }

  const knownHosts = new TextDecoder().decode(files.read(KNOWN_HOSTS)?.bytes());
  return { target: nodeTarget(state, node), knownHosts, observedBranch: merged.state.fleet.observedBranch };
}

/**
 * Runs `node leave`, which removes rollcall's own files from a former node but keeps what was applied. It exits with 2
 * if the files are still needed and 4 if the node is unreachable.
 */
export async function runNodeLeave(
  ports: Pick<LeavePorts, "store" | "open">,
  { target, observedBranch }: FormerNode,
  holder: string,
): Promise<CommandResult> {
  const run = ports.open(1);
  const request = { holder, runId: run.runId, takeOver: null };
  return withFleetLock(ports.store(observedBranch), request, async (lock) => {
    const problem = await removeOwnFiles(target, { ...run, lock });
    if (problem !== null) return refused(problem, problem.code === "not-answering" ? EXIT.notObserved : EXIT.refused);
    const { name } = target;
    return {
      exitCode: EXIT.ok,
      document: { node: name, left: true },
      text: () => `${name} keeps what was applied; rollcall's own files there are removed\n`,
    };
  });
}

const AGENTS = "/etc/systemd/system/rollcall-agents.service";

async function removeOwnFiles(target: NodeTarget, run: RunContext): Promise<Refusal | null> {
  const queries = { ...NO_QUERIES, texts: [AGENTS] };
  const seen = await run.transport.observe(target, queries);
  if (seen.kind === "failure") return unreachable(seen.message);

  const { texts, undone } = seen.facts;
  if (texts.get(AGENTS) !== null)
    return needed("agents still run there", [
      {
        ...recommendCommand("node agent remove", target.name, "NAME"),
        before: "give it back to the roster, and remove them: ",
      },
    ]);
  if ([...undone.values()].some(({ state }) => state === "armed" || state === "undoing"))
    return needed("a change there is still being rolled back", "try again in a few minutes");

  const result = await applyUnrecordedSteps(target, seen.facts, { steps: [], leaves: true }, run);
  if (!("kind" in result)) return null;
  return result.outcome === "busy" ? needed(result.message, "run the same command again") : unreachable(result.message);
}

function unreachable(message: string): Refusal {
  return { code: "not-answering", message, hint: "nothing is known to be removed; run the same command again" };
}

function needed(message: string, hint: Hint): Refusal {
  return { code: "still-needed", message, hint };
}
