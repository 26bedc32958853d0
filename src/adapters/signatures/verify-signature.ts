import type { SignatureVerdict, SignatureVerifier } from "../../ports/parcel-signatures.ts";
import { type OpensshToolResult, runOpensshTool, withTemporaryFiles } from "./ssh-keygen.ts";

/** The SSH signature namespace. A signature made for one namespace is invalid in another; `git` is used for commits. */
export type SignatureNamespace = "rollcall-parcel" | "git";

/** The timeout for ssh-keygen in milliseconds. Verification normally takes about 5 ms. */
const LIMIT = 10_000;

/** The maximum signature size in bytes, large enough for signatures that include a certificate. */
const MAX_BYTES = 64 * 1024;

/** The maximum number of allowed_signers lines to try for one key. */
const MAX_LINES = 10;

export const parcelVerifier: SignatureVerifier = {
  verify: (statement, signature, signers) => verifySignature("rollcall-parcel", { statement, signature, signers }),
};

export interface Signature {
  readonly statement: string | Uint8Array;
  readonly signature: Uint8Array;
  /** The content of an allowed_signers file. */
  readonly signers: Uint8Array;
}

export async function verifySignature(purpose: SignatureNamespace, given: Signature): Promise<SignatureVerdict> {
  const { statement, signature } = given;
  if (signature.length > MAX_BYTES) return UNREADABLE;

  const list = new TextDecoder().decode(given.signers).split("\n");
  let limit: string | undefined;
  for (let tried = 0; tried < MAX_LINES; tried++) {
    const answer = await tryFirstLine(purpose, { statement, signature, signers: list.join("\n") });
    if ("signer" in answer) return { kind: "good", signer: answer.signer };
    // ssh-keygen stops at the first line for a key, even if that line is expired or for another namespace, so drop it
    // and retry.
    const [, line, why] = /:(\d+): key (has expired|is not yet valid|is not permitted)/.exec(answer.err) ?? [];
    if (line === undefined) break;
    limit = why;
    list[Number(line) - 1] = "";
  }

  const alone = await withTemporaryFiles({ signature }, (paths) =>
    check(purpose, statement, paths, "check-novalidate"),
  );
  return problemOf(purpose, alone, limit);
}

interface Attempt {
  readonly statement: string | Uint8Array;
  readonly signature: Uint8Array;
  readonly signers: string;
}

function tryFirstLine(
  purpose: SignatureNamespace,
  { statement, ...files }: Attempt,
): Promise<OpensshToolResult | { readonly signer: string }> {
  return withTemporaryFiles(files, async (paths) => {
    const found = await check(purpose, statement, paths, "find-principals", "-f", paths.signers);
    const signer = nonEmptyOutputLines(found.out)[0];
    if (signer === undefined) return found;
    const verified = await check(purpose, statement, paths, "verify", "-f", paths.signers, "-I", signer);
    return verified.code === 0 ? { signer } : verified;
  });
}

function check(
  purpose: SignatureNamespace,
  input: string | Uint8Array,
  { signature }: { readonly signature: string },
  ...words: string[]
): Promise<OpensshToolResult> {
  return runOpensshTool("ssh-keygen", ["-Y", ...words, "-n", purpose, "-s", signature], { input, limit: LIMIT });
}

/** Explains a failed verification: either the signature does not match the content, or its key is not allowed. */
function problemOf(
  purpose: SignatureNamespace,
  { code, out, err }: OpensshToolResult,
  limit: string | undefined,
): SignatureVerdict {
  if (code !== 0) return /parse signature|armor/.test(err) ? UNREADABLE : SOMETHING_ELSE;

  const key = /\bkey (SHA256:\S+)/.exec(out)?.[1] ?? "an unknown key";
  const detail =
    limit === undefined
      ? `it is signed by ${key}, which roster/allowed_signers does not list`
      : `it is signed by ${key}, whose line in roster/allowed_signers ${LIMITS[limit] ?? `does not permit ${purpose}`}`;

  return {
    kind: "problem",
    detail,
    hint: "Ask someone in main's roster/allowed_signers to sign it.",
  };
}

const LIMITS: Readonly<Record<string, string>> = {
  "has expired": "has expired",
  "is not yet valid": "is not valid yet",
};

const UNREADABLE = again("the signature is no OpenSSH signature");
const SOMETHING_ELSE = again(
  "the signature does not fit: something changed after it was signed, or it was signed for another fleet",
);

function again(detail: string): SignatureVerdict {
  return { kind: "problem", detail, hint: null };
}

export function nonEmptyOutputLines(text: string): readonly string[] {
  return text.split("\n").filter((line) => line !== "");
}
