import { createHash } from "node:crypto";
import type { SignatureProblem, SignedResult } from "../../ports/parcel-signatures.ts";
import { runOpensshTool, withTemporaryFiles } from "./ssh-keygen.ts";
import { nonEmptyOutputLines, type SignatureNamespace } from "./verify-signature.ts";

/** The signing timeout in milliseconds. It allows time to type a passphrase or touch a hardware key. */
const SIGN_TIMEOUT_MS = 120_000;

/**
 * Selects the signing key. `keyFile` is a private key, the public half of an agent key, or null to use the environment.
 */
export interface SigningKey {
  readonly keyFile: string | null;
  /** The content of allowed_signers. A key from the SSH agent is used only if it is listed there. */
  readonly signers: Uint8Array;
}

/**
 * Signs with the first available of `keyFile`, ROLLCALL_SIGNING_KEY, ROLLCALL_SIGNING_KEY_FILE and a listed agent key.
 * Returns null if there is no key.
 */
export async function signStatement(
  purpose: SignatureNamespace,
  statement: string | Uint8Array,
  { keyFile, signers }: SigningKey,
  environment: NodeJS.ProcessEnv,
): Promise<SignedResult | SignatureProblem | null> {
  const { ROLLCALL_SIGNING_KEY: text, ROLLCALL_SIGNING_KEY_FILE: named } = environment;
  if (keyFile !== null) return signWith(keyFile, purpose, statement);
  if (text !== undefined && text.trim() !== "") return signInProcess(text, purpose, statement);
  if (named !== undefined && named !== "") return signWith(named, purpose, statement);
  const key = await agentKey(new TextDecoder().decode(signers));
  if (key === null) return null;
  return withTemporaryFiles({ "agent-key.pub": key }, (paths) => signWith(paths["agent-key.pub"], purpose, statement));
}

async function signWith(file: string, purpose: SignatureNamespace, input: string | Uint8Array) {
  const { code, out, err } = await runOpensshTool("ssh-keygen", ["-Y", "sign", "-f", file, "-n", purpose], {
    input,
    limit: SIGN_TIMEOUT_MS,
  });
  if (code === 0) return { kind: "signed", signature: out } as const;
  const complaints = nonEmptyOutputLines(err).filter((line) => !/^(@|Signing data)/.test(line));
  const why = complaints[0] ?? (code === null ? "it took too long" : `ssh-keygen ended with ${code}`);
  return problem(`${file} cannot sign: ${why}`, "Name a private key, or load it into an agent: ssh-add KEY");
}

/**
 * Creates an OpenSSH signature (PROTOCOL.sshsig) in this process, so that a key given as text is never written to disk.
 */
async function signInProcess(text: string, purpose: SignatureNamespace, statement: string | Uint8Array) {
  const { default: ssh2 } = await import("ssh2");
  const parsed = ssh2.utils.parseKey(`${text.replaceAll("\r", "").trim()}\n`);
  const key = Array.isArray(parsed) ? parsed[0] : parsed;
  if (key === undefined || key instanceof Error || !key.isPrivateKey() || key.type !== "ssh-ed25519")
    return problem(
      "ROLLCALL_SIGNING_KEY is no ed25519 key without a passphrase",
      'Create one: ssh-keygen -t ed25519 -N "" -f KEY',
    );

  const about = [field(purpose), field(""), field("sha512")];
  const digest = createHash("sha512").update(statement).digest();
  const raw = key.sign(Buffer.concat([Buffer.from("SSHSIG"), ...about, field(digest)]));
  if (raw instanceof Error) throw raw;

  const version = Buffer.from([0, 0, 0, 1]);
  const signature = field(Buffer.concat([field(key.type), field(raw)]));
  const body = Buffer.concat([Buffer.from("SSHSIG"), version, field(key.getPublicSSH()), ...about, signature]);
  const armoured = body.toString("base64").replace(/.{1,70}/g, "$&\n");
  const signed = `-----BEGIN SSH SIGNATURE-----\n${armoured}-----END SSH SIGNATURE-----\n`;
  return { kind: "signed", signature: signed } as const;
}

/** Encodes bytes as an SSH wire string, with a 4-byte length prefix. */
function field(bytes: string | Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(Buffer.byteLength(bytes));
  return Buffer.concat([length, Buffer.from(bytes as Buffer)]);
}

/** Returns the first public key in the SSH agent that `signers` lists, or null if there is none. */
async function agentKey(signers: string): Promise<string | null> {
  const { code, out } = await runOpensshTool("ssh-add", ["-L"], { limit: 10_000 });
  const listed = new Set(signers.split("\n").flatMap((line) => (line.startsWith("#") ? [] : line.split(/\s+/))));
  return (code === 0 ? nonEmptyOutputLines(out) : []).find((key) => listed.has(key.split(" ")[1] ?? "")) ?? null;
}

function problem(detail: string, hint: string): SignatureProblem {
  return { kind: "problem", detail, hint };
}
