import { markdownCode, markdownText } from "../../../output/markdown/markdown-text.ts";
import { runNodeDown, runNodeUp, runUnitStatement } from "../../roster/nodes/node-statements.ts";
import { authorshipOf, type CiCommentPorts, type CommentEvent } from "./comment-event.ts";
import type { CommentOutcome } from "./comment-outcome.ts";
import { pinMain } from "./comment-scope.ts";
import type { CommandOfKind } from "./comment-syntax.ts";
import { prepareChange } from "./prepare-change.ts";

/** `/rollcall down` prepares the change that marks a node as down. */
export async function prepareNodeDown(
  ports: CiCommentPorts,
  event: CommentEvent,
  { node, reason }: CommandOfKind<"down">,
): Promise<CommentOutcome> {
  const { main } = await pinMain(ports);
  const notes = [
    `Runs will skip ${markdownCode(node)}: ${markdownText(reason)}`,
    'A stage that waits for this node stays closed until someone comments `/rollcall promote --reason "…"` on the waiting change.',
  ];
  const change = { name: `down-${node}`, title: `Mark ${node} as down`, notes, author: event.author, origin: event };
  const edit = { name: node, reason, recheck: "reachable", generation: null, by: event.author, now: ports.clock.now() };
  return prepareChange(ports, main, change, (editor) => runNodeDown(editor, edit));
}

/** `/rollcall up` prepares the change that removes a node's down mark. */
export async function prepareNodeUp(
  ports: CiCommentPorts,
  event: CommentEvent,
  { node }: CommandOfKind<"up">,
): Promise<CommentOutcome> {
  const { main } = await pinMain(ports);
  const notes = [`Runs will include ${markdownCode(node)} again, and apply what it has missed.`];
  const change = { name: `up-${node}`, title: `Mark ${node} as up`, notes, author: event.author, origin: event };
  return prepareChange(ports, main, change, (editor) => runNodeUp(editor, { name: node, generation: null }));
}

/** `/rollcall claim` prepares the change that records a unit as done by hand. */
export async function prepareClaim(
  ports: CiCommentPorts,
  event: CommentEvent,
  { node, unit, reason }: CommandOfKind<"claim">,
): Promise<CommentOutcome> {
  const { main } = await pinMain(ports);
  const notes = [
    `${markdownCode(unit)} will count as done by hand on ${markdownCode(node)}, without verification: ${markdownText(reason)}`,
  ];
  const name = `claim-${node}-${unit}`;
  const change = { name, title: `Claim ${unit} on ${node}`, notes, author: event.author, origin: event };
  const edit = { name: node, unit, note: reason, remove: false, generation: null, ...authorshipOf(event, ports.clock) };
  return prepareChange(ports, main, change, (editor) =>
    runUnitStatement({ editor, repository: ports.repository }, "claim", edit),
  );
}
