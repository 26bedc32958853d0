import { buildHashOf } from "../../../model/node/image-build.ts";
import type { DeployedService, StackFacts } from "../../../model/node/stack-facts.ts";
import type { NodeWarning } from "./node-warnings.ts";

export interface NodeStacks {
  readonly node: string;
  readonly stacks: StackFacts | undefined;
}

/** Warns about the nodes that run another image under a tag than the first node of the same stack does. */
export function differingImages(nodes: readonly NodeStacks[]): readonly NodeWarning[] {
  const deployed = nodes.flatMap(({ node, stacks }) =>
    [...(stacks?.records ?? [])].flatMap(([stack, { services }]) =>
      Array.from(services, ([service, own]) => ({ node, stack, service, ...own })),
    ),
  );
  const byTag = Map.groupBy(deployed, ({ stack, service, image }) => `${stack} ${service} ${image}`);

  return [...byTag.values()].flatMap(([first, ...others]) =>
    others.flatMap((other) => {
      // Each node builds an image of its own.
      if (first === undefined || isSameImage(first, other) || buildHashOf(other.image) !== null) return [];
      const detail = `${other.service} runs another image than on ${first.node}, although both are ${other.image}; use a tag that does not move, or a digest`;
      return { node: other.node, resource: `compose:${other.stack}`, detail };
    }),
  );
}

/** An image has another id on each architecture, but the registry's digest is the same for all. */
function isSameImage(one: DeployedService, other: DeployedService): boolean {
  const digests = other.imageDigest.split(",");
  return (
    one.imageId === other.imageId ||
    one.imageDigest.split(",").some((digest) => digest !== "-" && digests.includes(digest))
  );
}
