import { parseEnvironmentFile } from "../../kit/environment-file/environment-file.ts";
import {
  RESERVED_TMUX_SESSION,
  TERMINALS_SERVICE,
  type TerminalSession,
  type Terminals,
} from "../../model/node/terminals.ts";
import type { MemoryNode } from "../memory-node.ts";

/** Lists a node's terminal sessions: one for each running agent, plus any that rollcall did not create. */
export function listTerminalSessions(node: MemoryNode): Terminals {
  const holder = node.runtime.get(TERMINALS_SERVICE);
  if (holder?.activeState !== "active") return { server: "off", sessions: [] };

  const nobody = { fleet: "", projection: "", attached: 0 };
  const own = [...node.runtime].flatMap(([key, { activeState, invocation }]): TerminalSession[] => {
    const name = /^rollcall-agent@(.+)\.service$/.exec(key)?.[1];
    if (name === undefined || activeState !== "active") return [];
    return [{ ...nobody, ...projectionOf(node, name), name, run: invocation }];
  });

  return {
    server: "on",
    sessions: [{ ...nobody, name: RESERVED_TMUX_SESSION, run: holder.invocation }, ...own, ...node.strangers],
  };
}

function projectionOf(node: MemoryNode, agent: string): Pick<TerminalSession, "fleet" | "projection"> {
  const file = node.files.get(`/etc/rollcall/agents/${agent}.env.generated`);
  const read = file?.type === "file" ? parseEnvironmentFile(file.content.bytes()) : null;
  const entries = read?.kind === "refused" ? [] : (read?.entries ?? []);
  const textOf = (name: string): string => entries.find((entry) => entry.name === name)?.value ?? "";
  return { fleet: textOf("ROLLCALL_FLEET"), projection: textOf("ROLLCALL_PROJECTION") };
}
