import { fingerprint, readPublicKey } from "../../kit/ssh/public-key.ts";
import type { TrustFact } from "./trust-facts.ts";

/** Parses an allowed_signers file (see ssh-keygen(1)) into trust facts. A malformed line is shown verbatim. */
export function signerFacts(allowedSigners: string): readonly TrustFact[] {
  return allowedSigners.split(/\r?\n/).flatMap((written): TrustFact[] => {
    const line = written.trim();
    if (line === "" || line.startsWith("#")) return [];
    const [, principals = "", rest = ""] = /^(\S+)\s+(.*)$/.exec(line) ?? [];
    return [{ code: "signer", node: null, subject: principals || line, value: signingKey(rest) }];
  });
}

/** Formats a signer's options, key type and fingerprint. The comment is dropped because it is arbitrary text. */
function signingKey(text: string): string {
  const words = text.split(/\s+/);
  for (const [index, word] of words.entries()) {
    const key = index === 0 ? undefined : readPublicKey(word);
    if (key !== undefined && words[index - 1] === key.type)
      return [...words.slice(0, index), fingerprint(key)].join(" ");
  }
  return text;
}
