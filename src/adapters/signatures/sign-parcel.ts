import { formatCommand } from "../../model/next-step.ts";
import type { ParcelSigner, SignatureProblem } from "../../ports/parcel-signatures.ts";
import { signStatement } from "./sign.ts";

export function parcelSigner(environment: NodeJS.ProcessEnv): ParcelSigner {
  return {
    sign: async (statement, keyFile, signers) =>
      (await signStatement("rollcall-parcel", statement, { keyFile, signers }, environment)) ?? NO_KEY,
  };
}

/** Signs for `/rollcall register`. It uses no other key, so that a comment never signs with the key of observed state. */
export function commentSigner({ ROLLCALL_PARCEL_KEY: key = "" }: NodeJS.ProcessEnv): ParcelSigner {
  return key.trim() === "" ? { sign: async () => NO_COMMENT_KEY } : parcelSigner({ ROLLCALL_SIGNING_KEY: key });
}

const NO_COMMENT_KEY: SignatureProblem = {
  kind: "problem",
  detail: "the parcel must be signed, and comments have no signing key",
  hint: `Register it in a clone with your own key. An administrator can let everyone with write access sign in comments: ${formatCommand("workflows", "--write")}, and ${formatCommand("github setup", "--comment-signing")}`,
};

const NO_KEY: SignatureProblem = {
  kind: "problem",
  detail:
    "the parcel must be signed, and there is no signing key: neither --key nor ROLLCALL_SIGNING_KEY_FILE is set, and the SSH agent has no key that roster/allowed_signers lists",
  hint: `Pass --key ~/.ssh/rollcall-signing. To make it, once: ssh-keygen -t ed25519 -f ~/.ssh/rollcall-signing && echo "$USER namespaces=\\"rollcall-parcel\\" $(cat ~/.ssh/rollcall-signing.pub)" >> roster/allowed_signers`,
};
