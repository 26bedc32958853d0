import { abbreviateList } from "../../kit/text.ts";
import { resourceProvides } from "../../resources/index.ts";
import type { ObservedNode } from "../node/observe-node.ts";

/** Names the files that a role has stopped declaring, as after a rename. A service may go on reading them, and no later check knows of them. */
export function describeKeptFiles({ work, entries }: ObservedNode): string {
  const kept = entries
    .filter(({ release, finding }) => release !== undefined && finding.params.on_release === "keep")
    .filter(
      ({ role, resource }) =>
        resourceProvides(resource.spec, "file") && work.roles.some(({ name }) => name === role.name),
    )
    .map(({ resource }) => resource.spec.id);
  if (kept.length === 0) return "";
  return `no longer declared, but still on the node: ${abbreviateList(kept)} (state: absent removes a file)`;
}
