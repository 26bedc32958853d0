// Runs on a node. `rest` serves restic's REST protocol from memory, and `dns` resolves every name to 127.0.0.1.
// Both write to /srv/MODE all the time, so that a backup of that directory stalls them.
import { createSocket } from "node:dgram";
import { appendFileSync } from "node:fs";
import { createServer } from "node:http";

const [mode, login] = process.argv.slice(2);
const files = new Map();

/** Below /locked/, nothing but a lock can be deleted, as in a bucket with a retention rule. */
function answer({ method, url, headers }, body) {
  if (headers.authorization !== `Basic ${btoa(login)}`) return [401];
  if (url.startsWith("/broken/")) return [503];
  if (method === "DELETE" && url.startsWith("/locked/") && !url.includes("/locks/")) return [409];

  if (method === "DELETE") files.delete(url);
  if (method === "POST") files.set(url, body);
  if (method === "DELETE" || method === "POST") return [200];

  if (url.endsWith("/")) {
    const paths = [...files.keys()].filter((path) => path.startsWith(url));
    return [200, JSON.stringify(paths.map((path) => path.slice(url.length)))];
  }
  if (!files.has(url)) return [404];
  const [, first, last] = /(\d+)-(\d*)/.exec(headers.range ?? "0-");
  return [headers.range ? 206 : 200, files.get(url).subarray(Number(first), last ? Number(last) + 1 : undefined)];
}

function resolve(query) {
  const question = query.subarray(12, query.indexOf(0, 12) + 5);
  const wantsAddress = question.at(-3) === 1;
  const header = Buffer.from(`81800001000${Number(wantsAddress)}00000000`, "hex");
  const record = Buffer.from(wantsAddress ? "c00c000100010000000000047f000001" : "", "hex");
  return Buffer.concat([query.subarray(0, 2), header, question, record]);
}

if (mode === "rest") {
  createServer(async (request, response) => {
    const [status, body = ""] = answer(request, Buffer.concat(await request.toArray()));
    response.writeHead(status, { "content-length": body.length }).end(body);
  }).listen(8000, "127.0.0.1");
} else {
  const socket = createSocket("udp4", (query, { port, address }) => socket.send(resolve(query), port, address));
  socket.bind(53, "127.0.0.1");
}
setInterval(() => appendFileSync(`/srv/${mode}/log`, "."), 200);
