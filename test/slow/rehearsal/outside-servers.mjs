// The world outside the machines, inside the test engine's network namespace: a package mirror, a download server, and
// listeners at the addresses of the example's nodes. Usage: outside-servers.mjs PACKAGES LOG
import { execFileSync } from "node:child_process";
import { appendFileSync, createReadStream, existsSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createListener } from "node:net";
import { basename, join } from "node:path";

const [packages, log] = process.argv.slice(2);

// These routes make the addresses reachable without making them addresses of an interface.
for (const network of ["198.51.100.0/24", "203.0.113.0/24", "10.9.9.0/24"])
  execFileSync("ip", ["route", "replace", "local", network, "dev", "lo"]);

function serve(request, response) {
  const file = join(packages, basename(decodeURIComponent(request.url)));
  if (request.url === "/tool") response.end("tool\n");
  else if (request.url === "/moved") response.writeHead(302, { location: "http://elsewhere.test/tool" }).end();
  else if (existsSync(file) && request.url !== "/") createReadStream(file).pipe(response);
  else response.writeHead(404).end();
}

const listen = (server, port, host) => new Promise((resolve) => server.listen(port, host, resolve));
for (const host of ["198.51.100.7", "10.9.9.7"]) await listen(createServer(serve), 80, host);
for (const node of [10, 11, 12, 20])
  for (const port of [22, 80, 5432, 8080]) {
    const listener = createListener((socket) => {
      appendFileSync(log, `203.0.113.${node}:${port}\n`);
      socket.on("error", () => {}).end();
    });
    await listen(listener, port, `203.0.113.${node}`);
  }
process.stdout.write("ready\n");
process.stdin.on("end", () => process.exit()).resume();
