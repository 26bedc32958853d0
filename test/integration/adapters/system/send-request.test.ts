import { execFile, execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { createSecureServer, type Http2SecureServer } from "node:http2";
import { getCACertificates, setDefaultCACertificates } from "node:tls";
import { promisify } from "node:util";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { createDownloader } from "../../../../src/adapters/system/download.ts";
import { networkRecheck } from "../../../../src/adapters/system/recheck.ts";
import { postEvent } from "../../../../src/adapters/system/webhook.ts";
import { installed, needs } from "../../../support/needs.ts";

const canRun = needs(installed("openssl"));
const BODY = "an artifact";
const sha256 = createHash("sha256").update(BODY).digest("hex");

const trusted = getCACertificates();
let versions: string[];
let server: Http2SecureServer;
let url: string;

beforeAll(async () => {
  if (!canRun) return;
  const words = "req -x509 -newkey rsa:2048 -nodes -keyout - -subj /CN=test -addext subjectAltName=IP:127.0.0.1";
  const pair = execFileSync("openssl", words.split(" "), { encoding: "utf8", stdio: "pipe" });
  setDefaultCACertificates([pair.slice(pair.indexOf("-----BEGIN CERTIFICATE"))]);

  // Like nginx with `keepalive_timeout 0`, the server offers both protocols, and answers once on each connection.
  server = createSecureServer({ key: pair, cert: pair, allowHTTP1: true }, (request, response) => {
    versions.push(request.httpVersion);
    if (request.httpVersion === "1.1") response.setHeader("connection", "close");
    response.end(BODY);
    request.stream?.session.close();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  url = `https://127.0.0.1:${server.address().port}/`;
});
beforeEach(() => {
  versions = [];
});
afterAll(() => {
  server?.close();
  setDefaultCACertificates(trusted);
});

it.each([
  ["rechecks", () => networkRecheck({ timeLimit: 60_000 }).run(url, ""), { passed: true, message: "HTTP 200" }],
  ["downloads", () => createDownloader()({ url, sha256 }), expect.objectContaining({ size: BODY.length })],
  ["webhooks", () => postEvent(url, {}, "application/json"), null],
])("parallel %s all succeed over HTTP/1.1 if the server closes each connection", async (_name, send, result) => {
  const results = await Promise.all(Array.from({ length: 5 }, send));

  expect(results).toEqual(Array(5).fill(result));
  expect(versions).toEqual(Array(5).fill("1.1"));
});

it("a webhook goes through https_proxy, and fails with a readable code if that refuses it", async ({
  onTestFinished,
}) => {
  const proxy = createServer().on("connect", (_request, socket) => socket.end("HTTP/1.1 502 Bad Gateway\r\n\r\n"));
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void proxy.close());

  // A process reads its proxy settings only once.
  const env = { https_proxy: `http://127.0.0.1:${proxy.address().port}` };
  const script = `import { postEvent } from "./src/adapters/system/webhook.ts";
    console.log(await postEvent("${url}", {}, "application/json"));`;
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", script], { env });

  expect(stdout).toBe("UND_ERR_ABORTED\n");
});
