import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http, { type IncomingMessage, type ServerResponse } from "node:http";
import https from "node:https";
import type { AddressInfo } from "node:net";
import { dirname } from "node:path";
import { text } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import { bareRemote, emptyDirectory } from "../git-remote/bare-remote.ts";
import { serve } from "../git-remote/http-remote.ts";
import { openSecret, PUBLIC_KEY } from "./admin-routes.ts";
import type { World } from "./world.ts";

const HOST = "github.test";
const REPOSITORY = {
  id: "1",
  name: "fleet",
  owner: { login: "acme" },
  viewerPermission: "WRITE",
  defaultBranchRef: { name: "main" },
};

/**
 * Serves `acme/fleet` to the real `gh` and git, as an Enterprise Server behind a proxy on loopback that forwards
 * nothing. It answers only what the guides' commands ask, and is not compared with GitHub's description.
 */
export async function startGhHost(world: World, token: string) {
  const remote = bareRemote("acme/fleet.git");
  const secrets: Record<string, string> = {};

  function answerQuery({ query }): object {
    if (query.includes("query RepositoryInfo")) return { data: { repository: REPOSITORY } };
    return { errors: [{ message: `unknown query: ${query}` }] };
  }

  function answer(path: string, body: string): object | undefined {
    if (path === "/api/graphql") return answerQuery(JSON.parse(body));
    const [, name] = path.split("/api/v3/repos/acme/fleet/actions/secrets/");
    if (name === undefined) return undefined;
    if (name === "public-key") return PUBLIC_KEY;
    secrets[name] = openSecret(JSON.parse(body).encrypted_value);
    world.secrets = [...new Set([...world.secrets, name])];
    return {};
  }

  async function handle(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const [scheme, given] = (request.headers.authorization ?? "").split(" ");
    if ((scheme === "Basic" ? atob(given).split(":")[1] : given) !== token)
      return response.writeHead(401, { "www-authenticate": 'Basic realm="git"' }).end();
    if (!request.url.startsWith("/api/")) return serve(dirname(dirname(remote.path)), request, response, false);
    const data = answer(request.url, await text(request));
    response.writeHead(data === undefined ? 404 : 200, { "content-type": "application/json" });
    return response.end(JSON.stringify(data ?? {}));
  }

  const { key, cert, file } = createCertificate();
  const server = https.createServer({ key, cert }, handle);
  const proxy = http.createServer().on("connect", ({ url }, socket) => {
    if (url !== `${HOST}:443`) return void socket.destroy();
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    server.emit("connection", socket);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());
  const environment = {
    GH_HOST: HOST,
    GH_ENTERPRISE_TOKEN: token,
    GH_NO_UPDATE_NOTIFIER: "1",
    DO_NOT_TRACK: "1",
    HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    NO_PROXY: "127.0.0.1",
    SSL_CERT_FILE: file,
    GIT_SSL_CAINFO: file,
  };
  return { remote, secrets, environment };
}

function createCertificate() {
  const cwd = emptyDirectory();
  const words = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert
-subj /CN=${HOST} -addext subjectAltName=DNS:${HOST}`;
  execFileSync("openssl", words.split(/\s/), { cwd, stdio: "pipe" });
  return { key: readFileSync(`${cwd}/key`), cert: readFileSync(`${cwd}/cert`), file: `${cwd}/cert` };
}
