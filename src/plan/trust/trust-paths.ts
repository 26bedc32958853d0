/** The files that decide who may log in, who may act as root, or whose software a node accepts. */
const TRUST_PATHS: readonly (readonly [subject: string, pattern: RegExp])[] = [
  ["sudo rules", /^(\/usr(\/local)?)?\/etc\/(sudoers(-rs|\.d)?|sudo\.conf|sudo-ldap\.conf|doas\.(conf|d))(\/|$)/],
  ["SSH keys", /\/\.ssh(\/|$)|\/authorized_(keys2?|principals)(\.d)?(\/|$)|\/\.(rhosts|shosts|k5login)$/],
  ["the SSH server", /^(\/usr(\/local)?)?\/etc\/(ssh|dropbear|(default|sysconfig)\/(sshd?|dropbear))(\/|$)/],
  ["the SSH server", /\/systemd\/system\/sshd?[.@]/],
  ["PAM", /^(\/usr)?\/(etc|lib)\/(pam\.(d|conf)|security|authselect)(\/|$)|^\/usr\/share\/pam-configs\//],
  ["polkit rules", /\/polkit-1(\/|$)/],
  [
    "accounts",
    /^\/etc\/(passwd|group|g?shadow|sub[ug]id|login\.defs|nsswitch\.conf|nslcd\.conf|krb5\.conf(\.d)?|sssd)(\/|$)/,
  ],
  ["package sources", /^\/etc\/(apt|dnf|yum(\.repos\.d|\.conf)?|pki\/rpm-gpg)(\/|$)|^\/usr\/share\/keyrings\//],
  [
    "certificate authorities",
    /^\/etc\/(ca-certificates(\.conf)?|pki\/ca-trust|ssl\/certs\/ca-certificates\.crt)(\/|$)|^\/usr(\/local)?\/share\/ca-certificates\//,
  ],
  ["the dynamic linker", /^\/etc\/ld\.so\.(preload|conf(\.d)?)(\/|$)/],
];

/** Returns what a path controls, such as `sudo rules`, or null if it is not a trust path. */
export function trustSubjectOf(path: string): string | null {
  return TRUST_PATHS.find(([, pattern]) => pattern.test(path))?.[0] ?? null;
}
