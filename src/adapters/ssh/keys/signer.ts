import { setTimeout as pause } from "node:timers/promises";
import { parseWirePublicKey } from "../../../kit/ssh/public-key.ts";
import { findFailureCode, sendRequest } from "../../system/send-request.ts";

/**
 * An SSH certificate authority that signs a run's key in exchange for the job's identity token (see
 * docs/guides/ssh-certificates.md).
 */
export interface Signer {
  /** The signing endpoint: `https://CA/1.0/ssh/sign` for step-ca, or `https://VAULT/v1/MOUNT/sign/ROLE` for Vault. */
  readonly url: string;
  readonly environment: NodeJS.ProcessEnv;
}

const WAIT_MS = 10_000;
const TRIES = 3;

/**
 * Requests a certificate that lets `key` log in as `user`, and returns it as `TYPE BASE64`. Throws a {@link
 * SignerError} on failure.
 */
export async function signCertificate({ url, environment }: Signer, key: string, user: string): Promise<string> {
  const address = addressOf(url);
  const token = (): Promise<string> => identityToken(address.origin, environment);
  const [, mount, role] = /^\/v1\/(.+)\/sign\/([^/]+)$/.exec(address.pathname) ?? [];
  if (mount === undefined) {
    const [, base64] = key.split(" ");
    // step-ca accepts each token once, so every attempt asks for a new one.
    const request = async () => ({ publicKey: base64, ott: await token(), certType: "user", principals: [user] });
    const wire = textAt(await post(address, request), "crt");
    return `${parseWirePublicKey(Buffer.from(wire, "base64"))?.type} ${wire}`;
  }

  const login = await post(new URL("/v1/auth/jwt/login", address), async () => ({ role, jwt: await token() }));
  const request = { public_key: key, valid_principals: user, cert_type: "user" };
  return textAt(await post(address, async () => request, textAt(login, "auth", "client_token")), "data", "signed_key");
}

/** A failure to obtain a certificate. The message is one line and never contains a token. */
export class SignerError extends Error {}

/** Parses the signer's URL. It must use HTTPS or loopback, so that the identity token is never sent in plaintext. */
function addressOf(url: string): URL {
  const address = URL.canParse(url) ? new URL(url) : null;
  if (address?.protocol === "https:" || address?.hostname === "127.0.0.1") return address;
  throw new SignerError("ROLLCALL_SSH_SIGNER is no https:// address");
}

/** Returns the job's OIDC token from ROLLCALL_ID_TOKEN, or requests a new one for `audience` from GitHub Actions. */
async function identityToken(audience: string, environment: NodeJS.ProcessEnv): Promise<string> {
  const { ROLLCALL_ID_TOKEN, ACTIONS_ID_TOKEN_REQUEST_URL: url, ACTIONS_ID_TOKEN_REQUEST_TOKEN: secret } = environment;
  if (ROLLCALL_ID_TOKEN) return ROLLCALL_ID_TOKEN;
  if (!url || !secret) {
    throw new SignerError("this job has no identity to show to the signer: give it the permission id-token: write");
  }
  const address = new URL(url);
  address.searchParams.set("audience", audience);
  return textAt(await ask(address, async () => ({ headers: { authorization: `bearer ${secret}` } })), "value");
}

function post(address: URL, body: () => Promise<object>, token?: string): Promise<unknown> {
  const headers = { "content-type": "application/json", ...(token === undefined ? {} : { "x-vault-token": token }) };
  return ask(address, async () => ({ method: "POST", headers, body: JSON.stringify(await body()) }));
}

/** Sends a request, retrying on network and server errors. Signing a key twice is harmless. */
async function ask(address: URL, request: () => Promise<RequestInit>): Promise<unknown> {
  for (let attempt = 1; ; attempt++) {
    const answer = await sendRequest(address, {
      ...(await request()),
      redirect: "error",
      signal: AbortSignal.timeout(WAIT_MS),
    }).catch((error: Error) => findFailureCode(error) ?? error.name);
    if (typeof answer !== "string" && answer.ok) return answer.json().catch(() => null);

    const isFinal = typeof answer !== "string" && answer.status < 500;
    if (isFinal || attempt === TRIES) {
      const said = typeof answer === "string" ? answer : `status ${answer.status}${await reasonIn(answer)}`;
      throw new SignerError(`${address.origin}${address.pathname} refused: ${said}`);
    }

    await pause(500 * attempt);
  }
}

/** Extracts the error text from a response. step-ca puts it in `message`, and Vault in `errors`. */
async function reasonIn(answer: Response): Promise<string> {
  const { message, errors } = ((await answer.json().catch(() => null)) ?? {}) as {
    message?: unknown;
    errors?: unknown;
  };
  const said = Array.isArray(errors) ? errors.join(", ") : message;
  return typeof said === "string" && said !== "" ? `, ${said.replace(/\s+/g, " ").slice(0, 200)}` : "";
}

function textAt(answer: unknown, ...path: readonly string[]): string {
  const found = path.reduce<unknown>((value, key) => (value as Record<string, unknown> | null)?.[key], answer);
  if (typeof found === "string" && found !== "") return found;
  throw new SignerError(`the signer's answer has no ${path.join(".")}`);
}
