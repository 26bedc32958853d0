import { ALLOWED_SIGNERS } from "../../../desired/layout.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";

/** The name under which parcels are signed by `/rollcall register`. */
export const COMMENT_SIGNER = "rollcall-comments";

export function hasCommentSigner(files: DesiredFiles): boolean {
  return signersOf(files)
    .split("\n")
    .some((line) => line.startsWith(`${COMMENT_SIGNER} `));
}

/** Lists the key for parcels only. An earlier key stays, because the parcels that it signed may still be due. */
export function addCommentSigner(files: DesiredFiles, publicKey: string): FileWrite {
  return addSigner(files, { name: COMMENT_SIGNER, namespace: "rollcall-parcel" }, publicKey);
}

export function addSigner(
  files: DesiredFiles,
  { name, namespace }: { readonly name: string; readonly namespace: string },
  publicKey: string,
): FileWrite {
  const before = signersOf(files).replace(/(?<=[^\n])$/, "\n");
  const line = `${name} namespaces="${namespace}" ${publicKey.trim().split(" ", 2).join(" ")}`;
  return { path: ALLOWED_SIGNERS, text: `${before}${line}\n` };
}

export function signersOf(files: DesiredFiles): string {
  return new TextDecoder().decode(files.read(ALLOWED_SIGNERS)?.bytes() ?? new Uint8Array());
}
