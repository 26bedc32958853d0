import {
  AS_TERMINALS_USER,
  TERMINALS_SERVICE,
  TERMINALS_SOCKET,
  type TerminalSession,
  type Terminals,
} from "../../model/node/terminals.ts";
import { quote, textOf } from "../text.ts";

const FIELDS = ["@rollcall_fleet", "@rollcall_run", "@rollcall_projection", "session_attached", "session_name"];
const FORMAT = ["pid", ...FIELDS].map((field) => `#{${field}}`).join("|");

/** More than any node shows; what it says beyond them is not read. */
const MAX_SESSIONS = 1000;

/**
 * All sessions of the agents' tmux server, in three processes: the server is asked by its own binary, since that of an upgraded package
 * may not speak to it, and without starting one (`-N`).
 *
 *     server <pid>      of the service; 0: it does not run
 *     <pid>|<fleet>|<run>|<projection>|<attached>|<name>     of each session, with the pid of who answers
 *     end <status>
 */
export function renderTerminals(): string {
  return `rc_server=$(systemctl show -p MainPID --value ${TERMINALS_SERVICE} 2>/dev/null)
printf 'server %s\\n' "\${rc_server:-0}"
case $rc_server in '' | 0 | *[!0-9]*) ;; *)
timeout 5 ${AS_TERMINALS_USER} "/proc/$rc_server/exe" -u -N -S ${TERMINALS_SOCKET} list-sessions -F ${quote(FORMAT)} 2>/dev/null
printf 'end %s\\n' "$?"
esac`;
}

/** null: the section is not there, or says nothing. */
export function parseTerminals(section: string | undefined): Terminals | null {
  const [, pid, said = ""] = /^server (\d+)\n([\s\S]*)$/.exec(section ?? "") ?? [];
  if (pid === undefined) return null;
  if (pid === "0") return { server: "off", sessions: [] };
  const lines = said.split("\n");
  if (!lines.includes("end 0")) return { server: "silent", sessions: [] };
  const sessions = lines.slice(0, MAX_SESSIONS).flatMap((line) => sessionOf(line, pid) ?? []);
  return sessions.includes("foreign")
    ? { server: "foreign", sessions: [] }
    : { server: "on", sessions: sessions.filter((one) => one !== "foreign") };
}

function sessionOf(line: string, server: string): TerminalSession | "foreign" | undefined {
  const [, pid, fleet = "", run = "", projection = "", attached, name = ""] =
    /^(\d+)\|([^|]*)\|([^|]*)\|([^|]*)\|(\d+)\|(.*)$/.exec(line) ?? [];
  if (pid === undefined) return undefined;
  return pid === server ? { name: textOf(name), fleet, run, projection, attached: Number(attached) } : "foreign";
}
