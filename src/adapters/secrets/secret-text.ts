import { decodeUtf8 } from "../../kit/text.ts";
import { MAX_SECRET_BYTES } from "../../model/secret/secret.ts";
import { type SourceResolution, secretProblem } from "./contract.ts";

/** Decodes a file's content as a secret and strips one trailing newline. `what` names the file in error messages. */
export function decodeSecretText(bytes: Uint8Array, what: string, maxBytes = MAX_SECRET_BYTES): SourceResolution {
  if (bytes.length > maxBytes) {
    return secretProblem(
      "too-large",
      `${what} has more than ${MAX_SECRET_BYTES} bytes`,
      "Keep one secret in one small file.",
    );
  }

  const hint = "Save it as UTF-8 without a byte-order mark; encode a binary secret, for example as base64.";
  const text = decodeUtf8(bytes);
  if (text === undefined) return secretProblem("not-text", `${what} is not UTF-8 text`, hint);
  if (text.includes("\0")) return secretProblem("not-text", `${what} holds a NUL character`, hint);
  if (text.startsWith("\ufeff")) return secretProblem("not-text", `${what} starts with a byte-order mark`, hint);

  const value = text.replace(/\r?\n$/, "");
  return value === "" ? { kind: "absent", why: `${what} is empty` } : { kind: "value", value };
}
