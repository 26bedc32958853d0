import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import { runEdit } from "../../workspace/edit-result.ts";
import { type AgentEditKind, editAgent, parseAgentChanges } from "./agent-edits.ts";

export interface AgentEdit {
  readonly node: string;
  readonly agent: string;
  /** The changes as `key=value` arguments, in the syntax of `parseAgentChanges`. */
  readonly words: readonly string[];
  readonly generation: number | null;
}

/** Runs `node agent add`, `set` or `remove`, which edits the node's file and increments the generation atomically. */
export async function runAgentEdit(
  editor: DesiredEditor,
  verb: AgentEditKind,
  { node, agent, words, generation }: AgentEdit,
): Promise<CommandResult> {
  const changes = parseAgentChanges(words);
  if ("code" in changes) return refused(changes, EXIT.usage);
  return runEdit(editor, { generation }, editAgent(node, agent, verb, changes));
}
