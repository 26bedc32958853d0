import type { DesiredState, Node } from "../../desired/desired-state.ts";
import type { CommandResult, Refusal } from "../../output/result.ts";
import type { Paint } from "../../output/text/colour.ts";
import { downStatus } from "../../plan/status/down-verdict.ts";
import type { OperatorConsole, Terminal } from "../../ports/terminal.ts";
import type { Ports } from "../../workspace/ports.ts";
import { chooseNodes } from "../../workspace/select-nodes.ts";
import type { Selection } from "../../workspace/selectors.ts";

/** What the commands need that look at nodes outside any run. They take no lock, and store nothing. */
export interface SessionPorts extends Pick<Ports, "repository" | "clock"> {
  readonly terminal: Terminal;
  readonly io: OperatorConsole;
  /** The paint for what is printed during the work, or null if the result is only a JSON document. */
  readonly paint: Paint | null;
}

export interface SessionNodes {
  readonly nodes: readonly Node[];
  readonly skipped: readonly { readonly node: string; readonly reason: string }[];
}

/** Selects the nodes to connect to. One that is marked down is tried only if it is named. */
export function selectSessionNodes(state: DesiredState, selection: Selection, now: Date): SessionNodes | Refusal {
  const chosen = chooseNodes(state, selection);
  if ("code" in chosen) return chosen;

  const reasonToSkip = (node: Node): string | null => {
    if (node.inactive !== undefined) return `it is ${node.inactive} in its node file`;
    if (node.os === "windows") return "rollcall runs nothing on Windows";
    const isNamed = [node.name, ...node.aliases].some((name) => selection.nodes.includes(name));
    const isDown = downStatus(node.down, undefined, now).standing === "down";
    return isDown && !isNamed ? "it is marked down; name it to try it anyway" : null;
  };

  const skipped = chosen.nodes.flatMap((node) => {
    const reason = reasonToSkip(node);
    return reason === null ? [] : { node: node.name, reason };
  });
  return { nodes: chosen.nodes.filter((node) => reasonToSkip(node) === null), skipped };
}

/** Moves a result's text to standard error, where it cannot end up in a dump or a configuration file. */
export function onStandardError(result: CommandResult): CommandResult {
  return { ...result, text: () => "", aside: result.text };
}
