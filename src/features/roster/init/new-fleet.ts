import { FILES_VERSION } from "../../../desired/current-files.ts";
import { formatYamlString } from "../../../desired/edit/yaml-text.ts";
import { FLEET_FILE, roleManifestPath } from "../../../desired/layout.ts";
import { exampleFleet } from "./example-fleet.ts";

/**
 * Returns the files of a new, valid fleet repository that is safe to apply. `authority` is the public key of the SSH
 * certificate authority, or null if the fleet uses a plain SSH key.
 */
export function newFleetFiles(
  id: string,
  home: string | null,
  authority: string | null,
  example = false,
): readonly { path: string; text: string }[] {
  const host = roleManifestPath("host");
  const files = example ? exampleFleet(fleet(id, home)) : { [FLEET_FILE]: fleet(id, home), [host]: HOST };
  return Object.entries({ ...files, "roster/known_hosts": KNOWN_HOSTS }).map(([path, text]) => ({
    path,
    text: path === host && authority !== null ? text + trustedAuthority(authority) : text,
  }));
}

const fleet = (id: string, home: string | null) => `version: ${FILES_VERSION}
# Which fleet this is. A copy of this repository needs an identity of its own: rollcall fleet identity --new
fleet: { id: ${formatYamlString(id)}${home === null ? "" : `, home: ${formatYamlString(home)}`} }
# rollcall counts changes in git history, so the generation below is only where the count starts.
generation: 1
# Everyone with write access may roll back releases with a comment.
github: { allow_comments: [rollback, rollback-to] }
# How to log in to nodes. The account needs sudo without a password; become: none for root.
defaults: { user: deploy, become: sudo }
`;

const KNOWN_HOSTS = `# Host keys of the machines, OpenSSH format: the only source of their identity.
# ssh-keyscan -t ed25519 ADDRESS >> roster/known_hosts, then compare the key with the machine's console.
`;

const HOST = `# The base role: every Linux machine has it without naming it.
description: What every machine carries.
resources:
  - type: file
    path: /etc/rollcall-managed
    content: |
      Parts of this machine are declared in a git repository and applied by rollcall.
`;

/**
 * The resources that make sshd trust a certificate authority. docs/guides/ssh-certificates.md shows the same for existing fleets.
 */
const trustedAuthority = (publicKey: string) => `  - type: file
    path: /etc/ssh/fleet_authority.pub
    content: |
      ${publicKey}
  - type: file
    path: /etc/ssh/fleet_revoked
    content: |
      # public keys that open nothing any more, one a line
  - type: file
    path: /etc/ssh/sshd_config.d/50-fleet-authority.conf
    content: |
      TrustedUserCAKeys /etc/ssh/fleet_authority.pub
      RevokedKeys /etc/ssh/fleet_revoked
`;
