import { generateKeyPairSync, randomInt } from "node:crypto";
import type { SecretCipher } from "../../ports/secret-cipher.ts";
import { newKeyPair } from "../ssh/keys/private-keys.ts";

/** Letters and digits need no quoting in a URL, a shell or a configuration file. 32 of them hold 190 bits. */
const PASSWORD_CHARACTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
const PASSWORD_LENGTH = 32;

export const generateValue: SecretCipher["generateValue"] = (type, comment) => {
  if (type === "password") {
    const pick = (): string => PASSWORD_CHARACTERS.charAt(randomInt(PASSWORD_CHARACTERS.length));
    return { value: Array.from({ length: PASSWORD_LENGTH }, pick).join(""), publicHalf: null };
  }
  if (type === "ssh") {
    const pair = newKeyPair(comment);
    return { value: pair.private, publicHalf: pair.public.trim() };
  }

  const { privateKey, publicKey } = generateKeyPairSync("x25519", {
    privateKeyEncoding: { type: "pkcs8", format: "der" },
    publicKeyEncoding: { type: "spki", format: "der" },
  });
  // Both encodings end with the 32 bytes of the key.
  return { value: privateKey.subarray(-32).toString("base64"), publicHalf: publicKey.subarray(-32).toString("base64") };
};
