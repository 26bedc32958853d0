import { readFile } from "node:fs/promises";
import { type Certificate, readCertificate } from "../../../kit/ssh/certificate.ts";
import { type Signer, SignerError, signCertificate } from "./signer.ts";

/** A certificate of the controller's key. */
export interface KeyCertificate {
  /** For messages. */
  readonly source: string;
  /** `TYPE BASE64`, and what it says. */
  readonly line: string;
  readonly value: Certificate;
}

/** Why there is none, in one line. */
interface NoCertificate {
  readonly message: string;
}

export interface Certificates {
  /** The one to log in with, asked for each connection: a run may last longer than a certificate. */
  for(user: string): Promise<KeyCertificate | NoCertificate>;
}

/** Read anew for each connection, since whoever renews it writes the same file. */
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

/** One for each account, and a new one when a quarter of its time is left. A signer that refuses is not asked again in this run. */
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
