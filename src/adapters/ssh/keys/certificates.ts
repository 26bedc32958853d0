import { readFile } from "node:fs/promises";
import { type Certificate, readCertificate } from "../../../kit/ssh/certificate.ts";
import { type Signer, SignerError, signCertificate } from "./signer.ts";

/** An SSH user certificate for the controller's key. */
export interface KeyCertificate {
  /** Where the certificate came from, for error messages. */
  readonly source: string;
  /** The certificate in the text form `TYPE BASE64`. */
  readonly line: string;
  readonly value: Certificate;
}

/** A one-line explanation of why no certificate is available. */
interface NoCertificate {
  readonly message: string;
}

export interface Certificates {
  /**
   * Returns the certificate for logging in as `user`. It is called for each connection, because a certificate can
   * expire during a run.
   */
  for(user: string): Promise<KeyCertificate | NoCertificate>;
}

/** Provides a certificate from a file. The file is reread for each connection, so that renewals are picked up. */
export function certificateFile(file: string, source: string): Certificates {
  return {
    async for() {
      try {
        return certificateIn(await readFile(file, "utf8"), source);
      } catch (error) {
        return { message: `${source} cannot be read: ${(error as NodeJS.ErrnoException).code ?? String(error)}` };
      }
    },
  };
}

/**
 * Requests a certificate for each user and renews it when a quarter of its lifetime remains. A refusal is cached for
 * the run.
 */
export function signedCertificates(signer: Signer, key: string): Certificates {
  const known = new Map<string, { answer: Promise<KeyCertificate | NoCertificate>; until: number }>();
  return {
    async for(user) {
      const held = known.get(user);
      if (held !== undefined && Date.now() < held.until) return held.answer;

      const entry = { answer: signed(signer, key, user), until: Number.POSITIVE_INFINITY };
      known.set(user, entry);

      const certificate = await entry.answer;
      if ("value" in certificate) {
        const left = certificate.value.validBefore * 1000 - Date.now();
        entry.until = Date.now() + 0.75 * left;
      }
      return certificate;
    },
  };
}

async function signed(signer: Signer, key: string, user: string): Promise<KeyCertificate | NoCertificate> {
  try {
    return certificateIn(await signCertificate(signer, key, user), `of ${new URL(signer.url).host}`);
  } catch (error) {
    if (error instanceof SignerError) return { message: `no certificate for ${user}: ${error.message}` };
    throw error;
  }
}

function certificateIn(text: string, source: string): KeyCertificate | NoCertificate {
  const line = text.trim();
  const value = readCertificate(line);
  return value === undefined ? { message: `${source} is not an SSH certificate` } : { source, line, value };
}
