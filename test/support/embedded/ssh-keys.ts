import { newKeyPair as newPair } from "../../../src/adapters/ssh/keys/private-keys.ts";

export interface KeyPair {
  /** OpenSSH format. */
  readonly privateKey: string;
  /** `ssh-ed25519 AAAA…`. */
  readonly publicKey: string;
}

export function newKeyPair(): KeyPair {
  const pair = newPair();
  return { privateKey: pair.private, publicKey: pair.public.trim().split(" ").slice(0, 2).join(" ") };
}
