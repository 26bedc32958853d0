import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";

/** The subject of the job's identity token, as GitHub would issue it. */
const JOB = "repo:acme/fleet:environment:rollcall";

/**
 * An SSH certificate authority based on ssh-keygen, behind the HTTP APIs of step-ca, Vault and GitHub's identity
 * tokens.
 */
export class Authority {
  readonly directory = mkdtempSync(join(tmpdir(), "rollcall-authority-"));
  /** The requested paths, in order. */
  readonly asked: string[] = [];
  /** The validity of new certificates, in the format of ssh-keygen -V. */
  validity = "-5m:+1h";
  /** How many of the next requests to step-ca fail with status 503, after they have used up their token. */
  outages = 0;
  #tokens = 0;
  readonly #usedTokens = new Set<unknown>();
  #serial = 0;
  #url = "";
  readonly #server = createServer(async (request, response) => {
    const address = new URL(request.url ?? "/", this.#url);
    this.asked.push(address.pathname);
    const body = request.method === "POST" ? ((await json(request)) as Record<string, unknown>) : {};
    const answer = this.#answer(address, body, request.headers as Record<string, string>);
    const isDown = address.pathname === "/1.0/ssh/sign" && this.outages-- > 0;
    response.writeHead(isDown ? 503 : answer === null ? 403 : 200, { "content-type": "application/json" });
    response.end(JSON.stringify(answer ?? { errors: ["permission denied"] }));
  });

  constructor() {
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "authority", "-f", this.file("ca")]);
  }

  async listen(): Promise<this> {
    await new Promise<void>((resolve) => this.#server.listen(0, "127.0.0.1", resolve));
    this.#url = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    return this;
  }

  /** The authority's public key, as `TYPE BASE64 COMMENT`. */
  get publicKey(): string {
    return readFileSync(this.file("ca.pub"), "utf8").trim();
  }

  /** Returns the environment with which a job requests certificates from this API. */
  environment(path: "/1.0/ssh/sign" | "/v1/ssh/sign/fleet"): Record<string, string> {
    return {
      ROLLCALL_SSH_SIGNER: `${this.#url}${path}`,
      ACTIONS_ID_TOKEN_REQUEST_URL: `${this.#url}/token?api-version=2`,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: "the job's own",
    };
  }

  file(name: string): string {
    return join(this.directory, name);
  }

  /** Writes `KEY-cert.pub` next to the public key, and returns its content. */
  sign(publicKeyFile: string, ...words: readonly string[]): string {
    const about = ["-I", JOB, "-z", String(++this.#serial), ...words];
    execFileSync("ssh-keygen", ["-q", "-s", this.file("ca"), ...about, publicKeyFile]);
    return readFileSync(publicKeyFile.replace(/\.pub$/, "-cert.pub"), "utf8").trim();
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
    rmSync(this.directory, { recursive: true, force: true });
  }

  #answer(address: URL, body: Record<string, unknown>, headers: Record<string, string>): object | null {
    const isOurs = (token: unknown): boolean => String(token).startsWith(`${JOB} for ${this.#url} #`);
    switch (address.pathname) {
      case "/token":
        if (headers.authorization !== "bearer the job's own") return null;
        return { value: `${JOB} for ${address.searchParams.get("audience")} #${++this.#tokens}` };
      case "/1.0/ssh/sign": {
        if (!isOurs(body.ott) || this.#usedTokens.has(body.ott) || body.certType !== "user") return null;
        this.#usedTokens.add(body.ott);
        const line = this.#issue(`ssh-ed25519 ${body.publicKey}`, (body.principals as string[]).join());
        return { crt: line.split(" ")[1] };
      }
      case "/v1/auth/jwt/login":
        return isOurs(body.jwt) && body.role === "fleet" ? { auth: { client_token: "a vault token" } } : null;
      case "/v1/ssh/sign/fleet":
        if (headers["x-vault-token"] !== "a vault token" || body.cert_type !== "user") return null;
        return { data: { signed_key: `${this.#issue(String(body.public_key), String(body.valid_principals))}\n` } };
      default:
        return null;
    }
  }

  #issue(key: string, principals: string): string {
    writeFileSync(this.file("asked.pub"), key);
    return this.sign(this.file("asked.pub"), "-n", principals, "-V", this.validity);
  }
}
