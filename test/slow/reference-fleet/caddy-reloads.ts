// Since Go 1.25, a server that shuts down closes the connections whose request it has not read yet, and Caddy shuts
// its old servers down in each reload. See https://github.com/golang/go/issues/75591.

/** How long after the line in its log a Caddy on a busy machine may still close such connections. */
const SHUTDOWN_MS = 1000;

/** Returns the times of the reloads in Caddy's log, in milliseconds since 1970. */
export function findReloads(log: string): number[] {
  const lines = log.split("\n").filter((line) => line.includes('"msg":"servers shutting down'));
  return lines.map((line) => Math.floor(JSON.parse(line).ts * 1000));
}

/** Says whether a failure of `underLoad` is such a connection. One that was reset or refused is not. */
export function isDroppedByCaddy(failure: string, reloadedAt: number): boolean {
  const delay = Date.parse(failure.split(" ")[0]) - reloadedAt;
  return failure.endsWith(": socket hang up") && delay >= 0 && delay < SHUTDOWN_MS;
}
