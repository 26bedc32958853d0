import { newKeyPair as newPair } from "../../../src/adapters/ssh/keys/private-keys.ts";

export interface KeyPair {
  /** The private key in OpenSSH format. */
  readonly privateKey: string;
  /** The public key, such as `ssh-ed25519 AAAA…`. */
  readonly publicKey: string;
}

export function newKeyPair(): KeyPair {
  const pair = newPair();
  return { privateKey: pair.private, publicKey: pair.public.trim().split(" ").slice(0, 2).join(" ") };
}
