import { KNOWN_HOSTS } from "../../desired/layout.ts";
import type { Reconciled } from "../../model/observed/node-record.ts";
import { contentText } from "../../model/text-content.ts";
import { rekeyedNodes } from "../../plan/trust/host-keys.ts";
import type { Repository } from "../../ports/repository.ts";
import type { MergedState } from "../merged-state.ts";

/** Where a merge puts another machine than the last one knew: a look tells that nothing of what was applied counts there. */
export async function replacedNodes(
  { at }: Pick<Repository, "at">,
  recorded: Pick<Reconciled, "commit"> | null,
  { files, state }: Pick<MergedState, "files" | "state">,
): Promise<readonly string[]> {
  const before = recorded === null ? undefined : (await at(recorded.commit))?.read(KNOWN_HOSTS);
  const after = files.read(KNOWN_HOSTS);
  return before && after ? rekeyedNodes(contentText(before), contentText(after), state.nodes) : [];
}
