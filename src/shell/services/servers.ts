import { type RunningServer, SERVERS, type Server } from "../../model/node/servers.ts";
import { quote } from "../text.ts";
import findServers from "./find-servers.sh";

/** Defines `rc_select_program PROGRAM` from the table of servers, and the functions that find them on a node. */
export const SERVER_FUNCTIONS: string = `rc_server_programs='${SERVERS.flatMap(({ programs }) => programs).join("|")}'
rc_select_program() {
case $1 in
${SERVERS.map(renderRow).join("\n")}
*) return 1 ;;
esac
}
${findServers}`;

function renderRow({ name, programs, proxyLibrary = "", reload }: Server): string {
  const { gaveUp = "", cause = "", resumed = "" } = reload?.workers ?? {};
  const command = reload?.workers === undefined ? "" : reload.command;
  return `${programs.join(" | ")})
rc_server_name=${name} rc_server_library=${quote(proxyLibrary)} rc_server_command=${quote(command)}
rc_server_gave_up=${quote(gaveUp)} rc_server_cause=${quote(cause)} rc_server_resumed=${quote(resumed)} ;;`;
}

/** Parses the lines of `rc_print_server`, by their keys. Of several servers in one container, the table's first counts. */
export function parseServers(lines: readonly string[]): ReadonlyMap<string, RunningServer> {
  const found = lines.flatMap((line) => {
    const [, key, name = "", workers, proxy] = /^server (\w+) (\w+) (yes|no) (yes|no)$/.exec(line) ?? [];
    const rank = 2 * SERVERS.findIndex((server) => server.name === name) + Number(workers === "no");
    const server = { name, hasWorkers: workers === "yes", isProxy: proxy === "yes" };
    return key === undefined || rank < 0 ? [] : { key, rank, server };
  });
  return new Map(found.toSorted((a, b) => b.rank - a.rank).map(({ key, server }) => [key, server]));
}
