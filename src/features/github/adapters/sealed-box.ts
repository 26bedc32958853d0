import { blake2b } from "@noble/hashes/blake2.js";
import nacl from "tweetnacl";

/** Encrypts a secret in libsodium's sealed box format, which GitHub requires. The key and the result are base64. */
export function sealedBox(text: string, publicKey: string): string {
  const recipient = Buffer.from(publicKey, "base64");
  const ephemeral = nacl.box.keyPair();
  const nonce = blake2b(Buffer.concat([ephemeral.publicKey, recipient]), { dkLen: nacl.box.nonceLength });
  const box = nacl.box(Buffer.from(text), nonce, recipient, ephemeral.secretKey);
  return Buffer.concat([ephemeral.publicKey, box]).toString("base64");
}
