import { cached } from "../../kit/cached.ts";
import type { FileTrustCode } from "../../model/document/trust-change.ts";
import { canonicalPath } from "./canonical-path.ts";

interface TrustPath {
  readonly code: FileTrustCode;
  readonly subject: string;
  readonly pattern: RegExp;
}

/** The files that decide who may log in, who may act as root, or whose software a node accepts. */
const TRUST_PATHS: readonly TrustPath[] = [
  {
    code: "sudo",
    subject: "sudo rules",
    pattern: /^(\/usr(\/local)?)?\/etc\/(sudoers(-rs|\.d)?|sudo\.conf|sudo-ldap\.conf|doas\.(conf|d))(\/|$)/,
  },
  {
    code: "ssh-keys",
    subject: "SSH keys",
    pattern: /\/\.ssh(\/|$)|\/auth(orized)?_(keys2?|principals)(\.d)?(\/|$)|\/\.(rhosts|shosts|k5login)$/,
  },
  {
    code: "sshd",
    subject: "the SSH server",
    pattern:
      /^(\/usr(\/local)?)?\/etc\/(ssh|dropbear|(default|sysconfig)\/(sshd?|dropbear))(\/|$)|\/systemd\/system\/sshd?[.@]/,
  },
  {
    code: "pam",
    subject: "PAM",
    pattern:
      /^(\/usr)?\/(etc|lib(64|\/[\w-]+-linux-\w+)?)\/(pam\.(d|conf)|security|authselect)(\/|$)|^\/usr\/share\/pam-configs(\/|$)/,
  },
  { code: "polkit", subject: "polkit rules", pattern: /\/polkit-1(\/|$)/ },
  {
    code: "system-trust",
    subject: "accounts",
    pattern:
      /^\/etc\/(passwd|group|g?shadow|sub[ug]id|login\.defs|nsswitch\.conf|nslcd\.conf|krb5\.conf(\.d)?|sssd)(\/|$)/,
  },
  {
    code: "package-source",
    subject: "package sources",
    pattern:
      /^\/etc\/(apt|dnf|yum(\.repos\.d|\.conf)?|distro\.repos\.d|pki\/rpm-gpg)(\/|$)|^\/usr\/share\/keyrings(\/|$)/,
  },
  {
    code: "system-trust",
    subject: "certificate authorities",
    pattern:
      /^\/etc\/(ca-certificates(\.conf)?|pki\/ca-trust|ssl\/certs\/ca-certificates\.crt)(\/|$)|^\/usr(\/local)?\/share\/ca-certificates\//,
  },
  { code: "system-trust", subject: "the dynamic linker", pattern: /^\/etc\/ld\.so\.(preload|conf(\.d)?)(\/|$)/ },
];

/** These files are beside the ones that grant access, but only tune limits and ciphers. */
const TUNING_PATH = /^\/etc\/(security\/limits\.(conf|d)|ssh\/moduli)(\/|$)/;

/** The directories of the system whose content includes trust paths. */
const PARENT_DIRECTORY =
  /^\/(etc(\/(default|sysconfig|pki|ssl|systemd(\/system)?))?|usr(\/(etc|lib|share|local\/etc))?|home)?$/;

const CRON_PATH = /^\/etc\/((ana)?crontab$|cron\.(d|hourly|daily|weekly|monthly|yearly)\/)|^\/var\/spool\/cron\//;

interface PathKind {
  readonly real: string;
  readonly trustPath: TrustPath | undefined;
}

/** A plan asks about the same paths for every node. */
const kinds = new Map<string, PathKind>();

function classifyPath(path: string): PathKind {
  return cached(kinds, path, () => {
    const real = canonicalPath(path.replace(/^\/private(?=\/(etc|var)(\/|$))/, ""));
    return { real, trustPath: TRUST_PATHS.find(({ pattern }) => pattern.test(real)) };
  });
}

/** Resolves the directory links of the supported systems, so that each file has one name. */
export function realPathOf(path: string): string {
  return classifyPath(path).real;
}

/** Returns what a path controls, such as `sudo rules`, or null if it is not a trust path. */
export function trustSubjectOf(path: string): string | null {
  return classifyPath(path).trustPath?.subject ?? null;
}

/** Returns the kind of trust change that writing a path is, or null if it is none. */
export function trustCodeOf(path: string): FileTrustCode | null {
  const { real, trustPath } = classifyPath(path);
  return trustPath === undefined || TUNING_PATH.test(real) ? null : trustPath.code;
}

export function containsTrustPaths(directory: string): boolean {
  return PARENT_DIRECTORY.test(realPathOf(directory));
}

/** Returns the account whose home a directory is by convention, or null. */
export function conventionalHomeOwner(directory: string): string | null {
  return /^\/(?:(?:home|Users)\/(?=[^/]+$)|(?=root$))(.+)$/.exec(directory)?.[1] ?? null;
}

export function isCronPath(path: string): boolean {
  return CRON_PATH.test(realPathOf(path));
}
