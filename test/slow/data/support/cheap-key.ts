import { createCipheriv, createHash, randomBytes, scryptSync } from "node:crypto";
import nacl from "tweetnacl";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { sh } from "../../compose/support/docker-node.ts";

/**
 * Replaces the key file of a repository on the node with one that opens at once. restic tunes its own to half a second of CPU,
 * which would be most of the cost of a test that calls it thousands of times.
 */
export async function useCheapKey(node: FleetNode, repository: string, password: string): Promise<void> {
  const master = await sh(
    node,
    `RESTIC_PASSWORD=${password} restic -q --no-cache --no-lock -r ${repository} cat masterkey`,
  );
  const cost = { N: 16, r: 1, p: 1 };
  const salt = randomBytes(64);
  const derived = scryptSync(password, salt, 64, cost);

  // restic encrypts with AES-256-CTR, and authenticates with Poly1305-AES.
  const nonce = randomBytes(16);
  const sealed = createCipheriv("aes-256-ctr", derived.subarray(0, 32), nonce).update(master);
  const pad = createCipheriv("aes-128-ecb", derived.subarray(32, 48), null).update(nonce);
  const tag = new Uint8Array(16);
  nacl.lowlevel.crypto_onetimeauth(tag, 0, sealed, 0, sealed.length, Buffer.concat([derived.subarray(48), pad]));

  const data = Buffer.concat([nonce, sealed, tag]).toString("base64");
  const file = JSON.stringify({ kdf: "scrypt", ...cost, salt: salt.toString("base64"), data });
  const name = createHash("sha256").update(file).digest("hex");
  await sh(node, `cd ${repository}/keys && set -- * && printf %s '${file}' >${name} && rm "$@" && sync ${name} .`);
}
