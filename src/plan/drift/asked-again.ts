import { asCommand } from "../../resources/command/command-spec.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { isServiceType } from "../../resources/declared-services.ts";

/**
 * Returns the commands whose `unless` passes now, and is asked again once a resource above them in their role has changed.
 * A service does not count, because a check that fails only while it starts would repeat the command.
 */
export function listAskedAgain(
  changing: DeclaredResource,
  resources: readonly DeclaredResource[],
  isChanging: (resource: DeclaredResource) => boolean,
): readonly DeclaredResource[] {
  const position = resources.indexOf(changing);
  if (position === -1 || isServiceType(changing.spec.type)) return [];

  return resources
    .slice(position + 1)
    .filter(
      (later) => later.role === changing.role && asCommand(later.spec)?.unless !== undefined && !isChanging(later),
    );
}
