import { listTerminalSessions } from "../../../../src/simulation/adapters/terminals.ts";
import { type NodeCommand, printed } from "./command.ts";
import { MAIN_PID } from "./systemctl.ts";

/** Simulates `tmux … list-sessions -F FORMAT` on the agents' server. */
export const runningTmux: NodeCommand = (args, _shell, { node }) => {
  const format = args.at(-1) ?? "";
  const lines = listTerminalSessions(node).sessions.map(({ name, fleet, run, projection, attached }) => {
    const values: Readonly<Record<string, string>> = {
      pid: MAIN_PID,
      session_name: name,
      session_attached: String(attached),
      "@rollcall_fleet": fleet,
      "@rollcall_run": run,
      "@rollcall_projection": projection,
    };
    return `${format.replace(/#\{([^}]+)\}/g, (_all, field: string) => values[field] ?? "")}\n`;
  });
  return printed(lines.join(""));
};
