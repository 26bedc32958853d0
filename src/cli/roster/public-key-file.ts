import { readFile } from "node:fs/promises";

/** Reads the `TYPE BASE64 COMMENT` lines of an OpenSSH public key file. */
export async function readPublicKeyFile(file: string): Promise<readonly string[] | { readonly message: string }> {
  const text = await readFile(file, "utf8").catch((error: NodeJS.ErrnoException) => error);
  if (text instanceof Error) return { message: `${file} cannot be read: ${text.code ?? text.message}` };
  const keys = text.split("\n").filter((line) => /^(ssh|ecdsa|sk-ssh|sk-ecdsa)-\S+ AAAA/.test(line));
  return keys.length > 0 ? keys : { message: `${file} holds no public key in OpenSSH's format` };
}
