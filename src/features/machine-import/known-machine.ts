import type { Node } from "../../desired/desired-state.ts";
import { readDraft } from "../../desired/draft.ts";
import { readNodes } from "../../desired/edit/node-edits.ts";
import { nodeTarget } from "../../engine/node/node-work.ts";
import { recommendCommand } from "../../model/next-step.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Transport } from "../../ports/transport.ts";
import type { LoadedDraft } from "./import-draft.ts";
import type { MachineSurveyResult } from "./machine/read-machine.ts";

interface WantedMachine {
  readonly address: string;
  readonly name: string | null;
  readonly port: string | null;
  readonly jump: string | null;
  readonly stacks: boolean;
}

/**
 * Returns the node that an import names. Machines behind one address differ by their port or jump host, which only
 * `--stacks` may leave out.
 */
export function findKnownNode(files: DesiredFiles, wanted: WantedMachine): Node | undefined {
  const { address, name, port, jump, stacks } = wanted;
  const usualPort = readDraft(files).fleet?.value.defaults.port;
  const candidates = readNodes(files).filter((node) => {
    const isNamed = node.name === address;
    const hasPort = port === null ? isNamed || stacks || node.port === usualPort : node.port === Number(port);
    const hasJump = node.jump === jump || (jump === null && (isNamed || stacks));
    return (isNamed || node.address.toLowerCase() === address.toLowerCase()) && hasPort && hasJump;
  });
  return candidates.find((node) => node.name === name) ?? candidates[0];
}

/** Returns the node that is the same machine at another address. Clones share host keys, but not the id of a boot. */
export async function findSameMachine(
  { state, work }: LoadedDraft,
  { facts }: MachineSurveyResult,
  transport: Transport,
): Promise<Node | undefined> {
  const { bootId } = facts.identity;
  const alike = state.nodes.filter((node) => node.name !== work.node.name && transport.isSameHost(work.node, node));
  for (const node of bootId === null ? [] : alike) {
    const answer = await transport.observe(nodeTarget(state, node), NO_QUERIES);
    if (answer.kind === "observed" && answer.facts.identity.bootId === bootId) return node;
  }
  return undefined;
}

export function refuseSecondNode(
  address: string,
  { name }: Node,
  hint = [recommendCommand("node import", name)],
): CommandResult {
  return refused(
    { code: "node-exists", message: `${address} is in the roster already, as ${name}`, hint },
    EXIT.failed,
  );
}
