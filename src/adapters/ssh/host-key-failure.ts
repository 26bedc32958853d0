import type { HostIdentity, HostVerdict } from "../../kit/ssh/known-hosts.ts";
import { fingerprint, type PublicKey } from "../../kit/ssh/public-key.ts";
import type { NodeTarget } from "../../model/node/node.ts";
import { type ConnectFailure, connectFailure, formatHostPort } from "./connect-failure.ts";

export function hostKeyFailure(
  target: NodeTarget,
  verdict: Exclude<HostVerdict, "known">,
  identity: HostIdentity,
  presented: PublicKey | undefined,
): ConnectFailure {
  const shown = presented === undefined ? "an unreadable key" : `${presented.type} ${fingerprint(presented)}`;
  if (verdict === "revoked") {
    return connectFailure(
      "host-key-changed",
      `${formatHostPort(target)} presents ${shown}, which roster/known_hosts revokes`,
    );
  }

  if (verdict === "changed") {
    const known = identity.keys.map((key) => `${key.type} ${fingerprint(key)}`).join(", ");
    const message = `${formatHostPort(target)} presents ${shown}, but roster/known_hosts has ${known}: it was reinstalled, or the connection is intercepted; ${howToReplace(identity, presented)}`;
    return connectFailure("host-key-changed", message);
  }

  const authority = identity.authorityOnly
    ? ", only a CA (@cert-authority), and it shows no valid certificate of that"
    : "";
  const message = `${formatHostPort(target)} presents ${shown}, but roster/known_hosts has no key for it${authority}; ${howToAdd(target, presented)}`;
  return { ...connectFailure("host-key-unknown", message), unknownKey: presented };
}

function howToReplace({ keys }: HostIdentity, presented: PublicKey | undefined): string {
  const old = keys.find(({ type }) => type === presented?.type);
  if (old === undefined || presented === undefined) return "compare with its console, then replace the line";
  return `compare with its console, then: sed -i 's|${old.base64}|${presented.base64}|' roster/known_hosts`;
}

/** Returns the command that adds a host key. rollcall never runs it, because the user must verify the key first. */
function howToAdd({ address, port }: NodeTarget, presented: PublicKey | undefined): string {
  if (presented === undefined) return "compare with its console, then add the line";
  const host = port === 22 ? address : `[${address}]:${port}`;
  const line = `${host} ${presented.type} ${presented.base64}`;
  return `compare with its console, then: echo '${line}' >> roster/known_hosts`;
}
