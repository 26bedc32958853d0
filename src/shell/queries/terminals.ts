import {
  AS_TERMINALS_USER,
  TERMINALS_SERVICE,
  TERMINALS_SOCKET,
  type TerminalSession,
  type Terminals,
} from "../../model/node/terminals.ts";
import { latin1ToText, quote } from "../text.ts";

const FIELDS = ["@rollcall_fleet", "@rollcall_run", "@rollcall_projection", "session_attached", "session_name"];
const FORMAT = ["pid", ...FIELDS].map((field) => `#{${field}}`).join("|");

/** The maximum number of tmux sessions to parse. No real node comes close to it. */
const MAX_SESSIONS = 1000;

/**
 * Renders the query for the sessions of the agents' tmux server. It runs the server's own binary, since an upgraded
 * client may be incompatible, and never starts a server (`-N`). The output is:
 *
 *     server <pid> (0 if the service is not running)
 *     <pid>|<fleet>|<run>|<projection>|<attached>|<name> (one line per session)
 *     end <status>
 *
 * If the service is not running and another server answers on its socket, the second line is `other`.
 */
export function renderTerminals(): string {
  return `rc_server=$(systemctl show -p MainPID --value ${TERMINALS_SERVICE} 2>/dev/null)
printf 'server %s\\n' "\${rc_server:-0}"
case $rc_server in '' | *[!0-9]*) ;;
0) [ ! -S ${TERMINALS_SOCKET} ] ||
! rc_server=$(timeout 5 ${AS_TERMINALS_USER} tmux -N -S ${TERMINALS_SOCKET} display-message -p '#{pid}' 2>/dev/null) ||
[ "$rc_server" = "$(systemctl show -p MainPID --value ${TERMINALS_SERVICE})" ] || echo other ;;
*)
timeout 5 ${AS_TERMINALS_USER} "/proc/$rc_server/exe" -u -N -S ${TERMINALS_SOCKET} list-sessions -F ${quote(FORMAT)} 2>/dev/null
printf 'end %s\\n' "$?"
esac`;
}

/** Parses the tmux query's output. Returns null if the section is missing or malformed. */
export function parseTerminals(section: string | undefined): Terminals | null {
  const [, pid, output = ""] = /^server (\d+)\n([\s\S]*)$/.exec(section ?? "") ?? [];
  if (pid === undefined) return null;
  if (pid === "0") return { server: output.startsWith("other") ? "foreign" : "off", sessions: [] };
  const lines = output.split("\n");
  if (!lines.includes("end 0")) return { server: "silent", sessions: [] };
  const sessions = lines.slice(0, MAX_SESSIONS).flatMap((line) => sessionOf(line, pid) ?? []);
  return sessions.includes("foreign")
    ? { server: "foreign", sessions: [] }
    : { server: "on", sessions: sessions.filter((session) => session !== "foreign") };
}

function sessionOf(line: string, server: string): TerminalSession | "foreign" | undefined {
  const [, pid, fleet = "", run = "", projection = "", attached, name = ""] =
    /^(\d+)\|([^|]*)\|([^|]*)\|([^|]*)\|(\d+)\|(.*)$/.exec(line) ?? [];
  if (pid === undefined) return undefined;
  return pid === server ? { name: latin1ToText(name), fleet, run, projection, attached: Number(attached) } : "foreign";
}
