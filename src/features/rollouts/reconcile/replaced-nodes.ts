import { KNOWN_HOSTS } from "../../../desired/layout.ts";
import type { ReconciledRevision } from "../../../model/observed/node-record.ts";
import { contentText } from "../../../model/text-content.ts";
import { nodesWithReplacedHostKey } from "../../../plan/trust/host-keys.ts";
import type { Repository } from "../../../ports/repository.ts";
import type { MergedState } from "../../../workspace/merged-state.ts";

/**
 * Returns the nodes whose host key has changed since the last reconciled commit. They may be different machines and
 * must be checked again.
 */
export async function replacedNodes(
  { at }: Pick<Repository, "at">,
  recorded: Pick<ReconciledRevision, "commit"> | null,
  { files, state }: Pick<MergedState, "files" | "state">,
): Promise<readonly string[]> {
  const before = recorded === null ? undefined : (await at(recorded.commit))?.read(KNOWN_HOSTS);
  const after = files.read(KNOWN_HOSTS);
  return before && after ? nodesWithReplacedHostKey(contentText(before), contentText(after), state.nodes) : [];
}
