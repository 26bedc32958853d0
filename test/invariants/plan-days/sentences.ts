// Reads the unfolded text of a plan comment as a reviewer would.
import type { Event } from "../laws/exactness.ts";

const namesIn = (text: string): readonly string[] => text.match(/\b(?:stg|web|lb)-\d+/g) ?? [];

/** Returns the sentences that the events of the merge's run contradict. With an approval, that run ends after staging. */
export function falseSentences(text: string, events: readonly Event[], hasLaterStage: boolean): string[] {
  const headline = /^### (.*)/m.exec(text)[1];
  const nodesWith = (...kinds: string[]) => events.filter(({ kind }) => kinds.includes(kind)).map(({ node }) => node);
  const drained = nodesWith("drains");
  const [, named = ""] = /(`[^`]*`)\)? (?:is|are) drained/.exec(text) ?? [];
  const [, undrained = ""] = / (?:is|are|may be) drained[^.]*?, but ([^.]*?) (?:is|are) not\./.exec(text) ?? [];

  const claims = {
    "No node changes":
      /(^| · )No node changes( ·|$)/.test(headline) && nodesWith("changes", "restarts", "removes").length > 0,
    "nothing removed": headline.includes("nothing removed") && nodesWith("removes").length > 0,
    "Each node is drained":
      text.includes("Each node is drained") && nodesWith("changes").some((node) => !drained.includes(node)),
    "is drained": !hasLaterStage && namesIn(named).some((node) => !drained.includes(node)),
    "is not drained": namesIn(undrained).some((node) => drained.includes(node)),
  };
  return Object.entries(claims).flatMap(([sentence, isFalse]) => (isFalse ? `"${sentence}" is false` : []));
}

/** The drain of a node that is marked down belongs to no change, and that of the last live node depends on the others. */
export function isDrainInWords(text: string, { kind, node }: Event): boolean {
  const words = "is marked down, so the run takes it out of service|is the last live node .* unless another is back";
  return kind === "drains" && new RegExp(`${node} (${words}|is out of service;.* has caught up)`).test(text);
}

/** Returns the drains that a plan announces, even as possible, for a role that has nothing else to do on the node. */
export function idleDrains({ statements, parts }): string[] {
  const hasWork = (unit: string, node: string): boolean =>
    parts
      .filter((part) => part.unit === unit && part.nodes.includes(node))
      .some(({ items }) => items.some(({ resource }) => !resource.startsWith("drain:")));

  return statements
    .filter(({ kind }) => kind === "drains")
    .flatMap(({ unit, nodes }) =>
      nodes
        .filter((node) => !hasWork(unit, node))
        .map((node) => `${unit} is said to drain ${node}, but has no work there`),
    );
}

/** Returns the removals, irreversible steps and overwritten edits that none of these plans has shown for their node. */
export function hiddenDangers(dangers: readonly { subject: string; node: string }[], reviews): string[] {
  return dangers.flatMap(({ subject, node }) => {
    const resource = subject.startsWith("shop/") ? "compose:shop" : subject;
    const isShown = ({ text, parts }): boolean => {
      const decisions = text.split("**To decide**")[1]?.split("\n\n")[0] ?? "";
      const isPlanned = ({ nodes, items }) =>
        nodes.includes(node) && items.some((item) => item.resource === resource || `command:${item.id}` === resource);
      // After a failed change, no plan can tell a manual edit from what the failure has left.
      const isUnknown = text.includes(`${subject}\` (current content on the node is unknown; it will be overwritten)`);
      return (decisions.includes(`${subject}\``) || isUnknown) && parts.some(isPlanned);
    };
    return reviews.some(isShown) ? [] : `${subject} on ${node} was in no comment's "To decide"`;
  });
}
