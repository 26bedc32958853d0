import { plural } from "../../../kit/text.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";

interface RotatedNode {
  readonly node: string;
  readonly state: "rotated" | "both" | "failed";
  readonly message: string;
}

/**
 * Renders the result of `key rotate`. If `nodes` has fewer than `all` entries, the rotation stopped at the first node.
 */
export function renderRotatedKey(nodes: readonly RotatedNode[], all: number): string {
  const open = nodes.filter(({ state }) => state !== "rotated");
  if (open.length === 0)
    return [
      `the new key opens ${plural(all, "node")}, and the old one is removed`,
      "next: set ROLLCALL_SSH_KEY_FILE here, and the secret ROLLCALL_SSH_KEY on GitHub, to the new key",
      "",
    ].join("\n");

  const headline =
    nodes.length < all
      ? "the new key does not open the first node; no other node was changed"
      : open.some(({ state }) => state === "failed")
        ? "the old key stays everywhere until the new one opens every node"
        : "the new key opens every node, but the old one is not gone everywhere";

  const lines = open.flatMap(({ node, message }) =>
    message === "" ? [] : [`  ${node}  ${escapeUnprintable(message)}`],
  );
  return [headline, ...lines, "next: fix these nodes, then run the same command again", ""].join("\n");
}
