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

function renderRow({ name, programs, proxyLibrary, reload }: Server): string {
  const { gaveUp, cause, resumed } = reload?.workers ?? {};
  const command = reload?.workers && reload.command;
  const columns = Object.entries({ name, library: proxyLibrary, command, gave_up: gaveUp, cause, resumed });
  return `${programs.join(" | ")}) ${columns.map(([key, value = ""]) => `rc_server_${key}=${quote(value)}`).join(" ")} ;;`;
}

/** Parses the lines of `rc_print_server`, by their keys. Of several servers in one container, the table's first counts. */
export function parseServers(lines: readonly string[]): ReadonlyMap<string, RunningServer> {
  const found = lines.flatMap((line) => {
    const [, key, name = "", workers, proxy] = /^server (\w+) (\w+) (yes|no) (yes|no)$/.exec(line) ?? [];
    const rank = 2 * SERVERS.findIndex((one) => one.name === name) + Number(workers === "no");
    const server = { name, hasWorkers: workers === "yes", isProxy: proxy === "yes" };
    return key === undefined || rank < 0 ? [] : { key, rank, server };
  });
  return new Map(found.toSorted((a, b) => b.rank - a.rank).map(({ key, server }) => [key, server]));
}
