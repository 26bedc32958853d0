import type { NodeTarget } from "../../../model/node/node.ts";
import { type ConnectFailure, connectFailure, formatHostPort } from "../connect-failure.ts";
import type { KeyCertificate } from "./certificates.ts";
import type { OfferedKey } from "./private-keys.ts";

export function keysRejectedFailure(
  target: NodeTarget,
  offers: readonly OfferedKey[],
  certificate: KeyCertificate | null,
): ConnectFailure {
  if (offers.length === 0)
    return connectFailure(
      "auth-failed",
      `${formatHostPort(target)} needs an SSH key for user ${target.user}; set ROLLCALL_SSH_KEY_FILE to one`,
    );
  const offered = offers.map(({ source }) => source).join(", ");
  const advice =
    certificate === null
      ? "add the public key to its authorized_keys, and check that its shell exists"
      : adviceOn(certificate, target);
  const message = `${formatHostPort(target)} rejected every SSH key offered for user ${target.user} (${offered}); ${advice}`;
  return connectFailure("auth-failed", message);
}

function adviceOn({ source, value }: KeyCertificate, { user }: NodeTarget): string {
  const { principals, validBefore } = value;
  if (validBefore * 1000 <= Date.now()) {
    return `the certificate ${source} expired at ${new Date(validBefore * 1000).toISOString()}: get a new one`;
  }
  if (principals.length > 0 && !principals.includes(user)) {
    return `the certificate ${source} is for ${principals.join(", ")}, not for ${user}`;
  }
  return `its sshd must trust the CA of the certificate ${source} (TrustedUserCAKeys) and not have revoked it, and its clock must be right`;
}
