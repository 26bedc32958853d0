import type { DesiredFiles } from "../../ports/desired-files.ts";
import { ALLOWED_SIGNERS } from "../layout.ts";

type Files = Pick<DesiredFiles, "read">;

/** Matches a line that signs only observed state. */
const ONLY_FOR_GIT = /\bnamespaces="git"/;

/**
 * Returns the allowed_signers file that judges the parcels of a change. It is that of the base, so that nobody approves
 * their own key. While the base lists nobody for parcels, the change brings the first signer.
 */
export function trustedSigners(changed: Files, base: Files): Uint8Array {
  const listed = signersOf(base);
  const lines = new TextDecoder().decode(listed).split("\n");
  const hasSigner = lines.some((line) => /^\s*[^#\s]/.test(line) && !ONLY_FOR_GIT.test(line));
  return hasSigner ? listed : signersOf(changed);
}

export function signersOf(files: Files): Uint8Array {
  return files.read(ALLOWED_SIGNERS)?.bytes() ?? new Uint8Array();
}
