import { decodeBase64 } from "../base64.ts";
import { type PublicKey, parseWirePublicKey } from "./public-key.ts";

/** The fields of an OpenSSH certificate (PROTOCOL.certkeys). Its signature is verified by the node, not here. */
export interface Certificate {
  readonly keyId: string;
  /** The users that the certificate may log in as. If empty, the node's CA entry decides. */
  readonly principals: readonly string[];
  /** The expiry in Unix seconds, or infinity if the certificate never expires. */
  readonly validBefore: number;
  /** The certified public key. `authority` is the key that signed it. */
  readonly key: PublicKey;
  readonly authority: PublicKey;
}

/** The number of public key fields between the nonce and the serial number, by certificate type. */
const KEY_FIELDS: readonly (readonly [RegExp, number])[] = [
  [/^ssh-ed25519-cert-/, 1],
  [/^(ssh-rsa|ecdsa-sha2-\w+|sk-ssh-ed25519)-cert-/, 2],
  [/^sk-ecdsa-sha2-\w+-cert-/, 3],
];

/** Parses a `TYPE BASE64 COMMENT` line from a `-cert.pub` file. Returns undefined if it is not a certificate. */
export function readCertificate(line: string): Certificate | undefined {
  const [type = "", base64 = ""] = line.trim().split(/\s+/);
  const fields = KEY_FIELDS.find(([name]) => name.test(type))?.[1];
  if (fields === undefined) return undefined;

  const decoded = decodeBase64(base64);
  if (decoded === undefined) return undefined;

  try {
    const wire = reader(decoded);
    if (wire.text() !== type) return undefined;

    wire.bytes();
    const before = wire.left();
    for (let field = 0; field < fields; field++) wire.bytes();

    const key = plainKey(type, decoded.subarray(decoded.length - before, decoded.length - wire.left()));
    // Skip the serial number and the certificate type.
    wire.number(8);
    wire.number(4);

    const keyId = wire.text();
    const names = reader(wire.bytes());
    const principals: string[] = [];
    while (names.left() > 0) principals.push(names.text());
    // Skip the start of validity, which the node checks against its own clock.
    wire.number(8);

    const end = wire.number(8);
    const validBefore = end === 2n ** 64n - 1n ? Number.POSITIVE_INFINITY : Number(end);
    // Skip the critical options, the extensions and the reserved field.
    for (let field = 0; field < 3; field++) wire.bytes();

    const authority = parseWirePublicKey(wire.bytes());
    return key && authority && { keyId, principals, validBefore, key, authority };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

function plainKey(certificateType: string, fields: Uint8Array): PublicKey | undefined {
  const type = new TextEncoder().encode(
    certificateType.replace(/-cert-v\d+/, "").replace(/^(?!sk-)(.*)@openssh\.com$/, "$1"),
  );
  const wire = new Uint8Array(4 + type.length + fields.length);
  new DataView(wire.buffer).setUint32(0, type.length);
  wire.set(type, 4);
  wire.set(fields, 4 + type.length);
  return parseWirePublicKey(wire);
}

/** Returns a reader for SSH wire fields that throws a RangeError on truncated input. */
function reader(wire: Uint8Array) {
  const view = new DataView(wire.buffer, wire.byteOffset, wire.byteLength);
  let at = 0;
  const bytes = (): Uint8Array => {
    const from = at + 4;
    at = from + view.getUint32(at);
    if (at > wire.byteLength) throw new RangeError("a field is longer than the certificate");
    return wire.subarray(from, at);
  };

  return {
    bytes,
    text: () => new TextDecoder().decode(bytes()),
    number(size: 4 | 8): bigint {
      at += size;
      return size === 8 ? view.getBigUint64(at - size) : BigInt(view.getUint32(at - size));
    },
    left: () => wire.byteLength - at,
  };
}
