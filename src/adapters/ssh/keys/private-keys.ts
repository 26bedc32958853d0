import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import ssh2 from "ssh2";
import { type Certificates, certificateFile, signedCertificates } from "./certificates.ts";

/** The SSH keys to offer to a node, in order: those configured for rollcall, then those in the agent. */
export interface PrivateKeys {
  readonly kind: "keys";
  readonly offers: readonly OfferedKey[];
  /** The certificates for one of the keys, or null if there are none. */
  readonly certificates: Certificates | null;
}

export interface OfferedKey {
  /** The environment variable that provided the key, for error messages. */
  readonly source: string;
  readonly method:
    | { readonly type: "publickey"; readonly key: string }
    | { readonly type: "agent"; readonly agent: string };
}

/** A problem with the SSH keys, reported before any connection is made. */
export interface SshKeyProblem {
  readonly kind: "trouble";
  readonly message: string;
}

/** The value of ROLLCALL_SSH_KEY_FILE for servers that need no key. */
export const NO_KEY_FILE = "none";

/** Reads the SSH keys named by the environment. An unusable key is an error even if another one would work. */
export async function readPrivateKeys(environment: NodeJS.ProcessEnv): Promise<PrivateKeys | SshKeyProblem> {
  const offers: OfferedKey[] = [];
  let signed: Certificates | null = null;
  if (environment.ROLLCALL_SSH_SIGNER) {
    const key = newKeyPair();
    offers.push({ source: "a key of this run", method: { type: "publickey", key: key.private } });
    signed = signedCertificates({ url: environment.ROLLCALL_SSH_SIGNER, environment }, key.public);
  }

  const { ROLLCALL_SSH_KEY: text, ROLLCALL_SSH_KEY_FILE: file, SSH_AUTH_SOCK: agent } = environment;
  const named: { source: string; text: string }[] = [];
  if (text !== undefined && text.trim() !== "") named.push({ source: "ROLLCALL_SSH_KEY", text });
  if (file !== undefined && file !== "" && file !== NO_KEY_FILE) {
    const source = `ROLLCALL_SSH_KEY_FILE ${file}`;
    try {
      named.push({ source, text: await readFile(file, "utf8") });
    } catch (error) {
      return trouble(`${source} cannot be read: ${(error as NodeJS.ErrnoException).code ?? String(error)}`);
    }
  }

  for (const { source, text: written } of named) {
    const key = tidied(written);
    const problem = problemOf(key);
    if (problem !== undefined) return trouble(`${source} ${problem}`);
    offers.push({ source, method: { type: "publickey", key } });
  }
  if (agent && file !== NO_KEY_FILE) offers.push({ source: "SSH_AUTH_SOCK", method: { type: "agent", agent } });

  const certificates = signed ?? (await certificatesFor(environment));
  if (certificates !== null && "message" in certificates) return certificates;
  if (offers.length > 0 || file === NO_KEY_FILE) return { kind: "keys", offers, certificates };
  return trouble("no SSH key: set ROLLCALL_SSH_KEY_FILE or ROLLCALL_SSH_KEY, or start an ssh-agent");
}

/** Finds the certificate in ROLLCALL_SSH_CERT_FILE, or else in the `-cert.pub` file next to the key. */
async function certificatesFor({
  ROLLCALL_SSH_CERT_FILE: named,
  ROLLCALL_SSH_KEY_FILE: key,
}: NodeJS.ProcessEnv): Promise<Certificates | SshKeyProblem | null> {
  const file = named || (key ? `${key}-cert.pub` : "");
  if (!named && !existsSync(file)) return null;
  const certificates = certificateFile(file, named ? `ROLLCALL_SSH_CERT_FILE ${file}` : file);
  const first = await certificates.for("");
  return "message" in first ? trouble(first.message) : certificates;
}

/**
 * Returns the authorized_keys lines that admit the environment's keys, or a `cert-authority` line if they have a
 * certificate.
 */
export async function controllerPublicKeys(environment: NodeJS.ProcessEnv): Promise<readonly string[] | SshKeyProblem> {
  const keys = await readPrivateKeys({ ...environment, SSH_AUTH_SOCK: "", ROLLCALL_SSH_SIGNER: "" });
  if (keys.kind === "trouble") return keys;

  const certificate = await keys.certificates?.for("");
  if (certificate !== undefined && "value" in certificate) {
    const { type, base64 } = certificate.value.authority;
    return [`cert-authority ${type} ${base64}`];
  }

  return keys.offers.flatMap(({ method }) => {
    const parsed = method.type === "publickey" ? ssh2.utils.parseKey(method.key) : [];
    return [parsed].flat().flatMap((key) => {
      if (key instanceof Error) return [];
      return `${key.type} ${key.getPublicSSH().toString("base64")}`;
    });
  });
}

/**
 * Generates an ed25519 key pair. It retries because ssh2 occasionally drops a leading zero byte and produces an invalid
 * key.
 */
export function newKeyPair(comment = ""): { readonly private: string; readonly public: string } {
  for (;;) {
    const pair = ssh2.utils.generateKeyPairSync("ed25519", { comment });
    const parsed = ssh2.utils.parseKey(pair.private);
    if (!(parsed instanceof Error) && !(parsed.sign(Buffer.from("probe")) instanceof Error)) return pair;
  }
}

function trouble(message: string): SshKeyProblem {
  return { kind: "trouble", message };
}

/** Normalizes a key's line endings. Web forms and variables often add carriage returns and drop the final newline. */
function tidied(text: string): string {
  return `${text.replaceAll("\r", "").trim()}\n`;
}

function problemOf(text: string): string | undefined {
  if (isEncrypted(text)) {
    return "is encrypted, and rollcall does not ask for a passphrase: use a key without one, or an ssh-agent";
  }
  const parsed = ssh2.utils.parseKey(text);
  const key = Array.isArray(parsed) ? parsed[0] : parsed;
  if (key === undefined || key instanceof Error) {
    return "is not a readable private key: `ssh-keygen -p -f FILE` converts it to OpenSSH's format";
  }
  return key.isPrivateKey() ? undefined : "is a public key; the private one is needed";
}

export function isEncrypted(text: string): boolean {
  if (/^(Proc-Type: 4,ENCRYPTED|-----BEGIN ENCRYPTED PRIVATE KEY-----)$/m.test(text)) return true;
  const [, body] = /-----BEGIN OPENSSH PRIVATE KEY-----([^-]*)-----END/.exec(text) ?? [];
  if (body === undefined) return false;
  const wire = Buffer.from(body, "base64");
  const magic = "openssh-key-v1\0";
  if (wire.toString("latin1", 0, magic.length) !== magic || wire.length < magic.length + 4) return false;
  const length = wire.readUInt32BE(magic.length);
  return wire.toString("latin1", magic.length + 4, magic.length + 4 + length) !== "none";
}

export function isUnlockedPrivateKey(text: string): boolean {
  const parsed = ssh2.utils.parseKey(text);
  return !(parsed instanceof Error) && parsed.isPrivateKey();
}
