import { type AgentEditKind, editAgent, parseAgentChanges } from "../../desired/agents/agent-edits.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import { type CommandResult, EXIT, refused } from "../result.ts";
import { runEdit } from "./edit-result.ts";

export interface AgentEdit {
  readonly node: string;
  readonly agent: string;
  /** `key=value`, see `parseAgentChanges`. */
  readonly words: readonly string[];
  readonly generation: number | null;
}

/** `node agent add|set|remove NODE NAME …` (DESIGN §3.1, §3.6): the edit and the bump, or neither. */
export async function runAgentEdit(
  editor: DesiredEditor,
  verb: AgentEditKind,
  { node, agent, words, generation }: AgentEdit,
): Promise<CommandResult> {
  const changes = parseAgentChanges(words);
  if ("code" in changes) return refused(changes, EXIT.usage);
  return runEdit(editor, { generation }, editAgent(node, agent, verb, changes));
}
