import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { promisify } from "node:util";
import { newKeyPair } from "../../../adapters/ssh/keys/private-keys.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import type { DummySecrets } from "../run/machine-provider.ts";
import type { RehearsalCache } from "./rehearsal-cache.ts";

/** Makes dummy values from the reference alone. No secret and no key of the fleet is ever read. */
export function dummySecrets(cache: RehearsalCache): DummySecrets {
  const tls = () => cache.remember("tls", selfSignedCertificate);
  return async (reference, shape) => {
    if (typeof shape !== "string") return shape.value;

    const bytes = createHash("sha256").update(`rollcall rehearsal ${reference}`).digest();
    const hex = bytes.toString("hex");
    switch (shape) {
      case "password":
        // The result has only letters and digits, and is also text for a template that decodes it with `b64decode`.
        return Buffer.from(hex.slice(0, 24)).toString("base64");
      case "hex":
        return hex;
      case "base64":
        return bytes.toString("base64");
      case "password-hash":
        return sha512CryptLookalike(reference);
      case "ssh-key":
        return cache.remember(`ssh-${hex.slice(0, 24)}`, () => newKeyPair().private);
      case "tls-key":
        return (await tls()).key;
      case "tls-certificate":
        return (await tls()).certificate;
      case "tls-bundle":
        return (await tls()).certificate + (await tls()).key;
    }
  };
}

/** Returns a well-formed hash that no password matches. The LibreSSL of macOS cannot compute a real one. */
function sha512CryptLookalike(reference: string): string {
  const digits = createHash("sha512").update(reference).digest("hex");
  return `$6$${digits.slice(0, 16)}$${digits.slice(16, 101)}.`;
}

/** All TLS secrets share one key, so that any certificate fits any key. */
async function selfSignedCertificate(): Promise<{ readonly key: string; readonly certificate: string }> {
  const subject = ["-subj", "/CN=rehearsal.invalid", "-days", "3650"];
  const both = await openssl(["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "-", ...subject]);
  const start = both.indexOf("-----BEGIN CERTIFICATE-----");
  return { key: both.slice(0, start), certificate: both.slice(start) };
}

async function openssl(words: readonly string[]): Promise<string> {
  try {
    return (await promisify(execFile)("openssl", words)).stdout;
  } catch (error) {
    const message = `openssl could not make a dummy secret: ${(error as Error).message.split("\n")[0]}`;
    throw new ExpectedError(message, {
      code: "dummy-secret-failed",
      hint: "install OpenSSL 1.1.1 or later",
      cause: error,
    });
  }
}
