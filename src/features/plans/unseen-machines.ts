import { KNOWN_HOSTS } from "../../desired/layout.ts";
import type { TrustChange } from "../../model/document/trust-change.ts";
import { contentText } from "../../model/text-content.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { nodesWithReplacedHostKey, replacedMachines } from "../../plan/trust/host-keys.ts";
import type { TrustSource } from "../../plan/trust/trust-changes.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Repository } from "../../ports/repository.ts";

interface MachineSource extends TrustSource {
  readonly trust: readonly TrustChange[];
  readonly observedState: ObservedState;
}

/**
 * Returns the nodes that have a new host key, and that no run has changed under that key yet. `apply` and `restore` reach
 * a new machine without becoming the last reconciled commit.
 */
export async function findUnseenMachines(
  { at }: Pick<Repository, "at">,
  { trust, state, files, observedState }: MachineSource,
): Promise<ReadonlySet<string>> {
  const { states } = observedState;
  const unseen = new Set(replacedMachines(trust));

  for (const node of [...unseen]) {
    const commits = states
      .get(node)
      ?.markers.flatMap(({ result, run_commit }) => (result === "converged" ? (run_commit ?? []) : []));
    for (const commit of new Set(commits)) {
      const then = knownHostsOf(await at(commit));
      const isSameKey = then !== "" && !nodesWithReplacedHostKey(then, knownHostsOf(files), state.nodes).includes(node);
      if (isSameKey) unseen.delete(node);
    }
  }
  return unseen;
}

function knownHostsOf(files: DesiredFiles | undefined): string {
  const content = files?.read(KNOWN_HOSTS);
  return content === undefined ? "" : contentText(content);
}
