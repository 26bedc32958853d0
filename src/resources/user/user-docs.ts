import { DIRECTORY_REASON } from "../directory-accounts.ts";
import { IN_USE, NOT_OBSERVED } from "../paths/path-docs.ts";
import type { ResourceDocs } from "../resource-docs.ts";

const PARAMS = {
  uid: "as declared",
  group: "as declared",
  comment: "as declared",
  home: "as declared",
  shell: "as declared",
  groups: "as declared",
  authorized_keys: "as declared, in full",
} as const;

export const USER_DOCS: ResourceDocs = {
  example: `- type: user
  name: deploy
  groups: [adm]
  authorized_keys:
    - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHk0bXBsZWtleW9ubHlmb3JkZW1vbnN0cmF0aW9uMTIz ana@laptop`,
  verbs: [
    { verb: "install", does: "creates the account, without a password", params: PARAMS },
    { verb: "write", does: "changes what differs; files in its home stay where they are", params: PARAMS },
    {
      verb: "remove",
      does: "closes the login, then removes the account and its keys, even while it has processes; its directory in /home is kept for root alone",
      params: { kept: "what stays as it is because other resources need it: `home`, `group` or a key file" },
    },
  ],
  reasons: [
    { codes: ["missing"], severity: "drift", means: "there is no such account" },
    {
      codes: ["uid", "group", "comment", "home", "shell", "groups"],
      severity: "drift",
      means: "the node has another value than the declared one",
    },
    { codes: ["authorized_keys"], severity: "drift", means: "other keys may log in than those declared" },
    {
      codes: ["key-files"],
      severity: "drift",
      means:
        "another file that sshd reads for this account, such as authorized_keys2, has different keys; the first file is rewritten and the others are removed",
    },
    {
      codes: ["key-permissions"],
      severity: "drift",
      means: "sshd ignores the key file, because others can write to it or its directory",
    },
    {
      codes: ["account-locked"],
      severity: "drift",
      means: "the account never had a password, which sshd without PAM treats as locked",
    },
    {
      codes: ["other-credentials"],
      severity: "warn",
      means: "sshd also accepts a shared key file, an AuthorizedKeysCommand, certificates or a password",
    },
    {
      codes: ["login-refused"],
      severity: "drift",
      means:
        "the declared keys are in place, but sshd or PAM refuses the account. `PermitRootLogin no` is only a warning",
    },
    {
      codes: ["processes-remain"],
      severity: "warn",
      means: "the account is removed, but processes with its uid still run",
    },
    { codes: ["invalid-key"], severity: "error", means: "a declared public key is truncated or damaged" },
    {
      codes: ["no-key-file"],
      severity: "error",
      means: "AuthorizedKeysFile names no file that belongs to this account alone",
    },
    {
      codes: ["own-account"],
      severity: "error",
      means: "this is the account that rollcall uses; change the node's user before removing it",
    },
    {
      codes: ["link-in-the-way"],
      severity: "error",
      means: "the path is a symbolic link, which rollcall neither follows nor replaces",
    },
    { codes: ["exists"], severity: "drift", means: "it exists, but absent is declared" },
    {
      codes: ["home-elsewhere"],
      severity: "error",
      means: "authorized_keys is declared without home, and its home is not the usual one; declare home",
    },
    DIRECTORY_REASON,
    IN_USE,
    NOT_OBSERVED,
  ],
};
