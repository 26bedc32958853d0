/** Something that a reader requires. `rule` continues "because it reads only files …". */
export interface Requirement<Subject> {
  readonly isMet: (subject: Subject) => boolean;
  readonly rule: string;
  readonly hint: string;
}

/** What a declaration states about a file's permissions. */
export interface Permissions {
  readonly mode: number;
  readonly isOwnedByRoot: boolean;
  readonly hasRootGroup: boolean;
}

/** A directory whose files a program reads without being told their names. */
export interface DropInDirectory {
  readonly directory: RegExp;
  readonly reader: string;
  readonly name?: Requirement<string>;
  readonly permissions?: readonly Requirement<Permissions>[];
  readonly content?: readonly Requirement<string>[];
}

function extension(...extensions: readonly string[]): Requirement<string> {
  return {
    isMet: (name) => extensions.some((extension) => name.endsWith(extension)),
    rule: `whose names end in ${extensions.join(" or ")}`,
    hint: `rename it to end in ${extensions.join(" or ")}`,
  };
}

function aptName(own: string, isOptional: boolean): Requirement<string> {
  const extensions = own.replaceAll("|", " or .");
  const pattern = new RegExp(`^[\\w.-]+\\.(${own})$${isOptional ? "|^[\\w-]+$" : ""}`);
  return {
    isMet: (name) => pattern.test(name),
    rule: `whose names have only letters, digits, _, - and dots, and end in .${extensions}${isOptional ? " or have no dot" : ""}`,
    hint: `rename it to end in .${extensions}, without other characters`,
  };
}

const PLAIN_NAME: Requirement<string> = {
  isMet: (name) => /^[\w-]+$/.test(name),
  rule: "whose names have only letters, digits, _ and -",
  hint: "rename it, without a dot or any other character",
};

const OWNED_BY_ROOT: Requirement<Permissions> = {
  isMet: ({ isOwnedByRoot }) => isOwnedByRoot,
  rule: "that root owns",
  hint: "set owner: root",
};

const WRITABLE_BY_OWNER: Requirement<Permissions> = {
  isMet: ({ mode }) => (mode & 0o022) === 0,
  rule: "that only their owner can write",
  hint: 'set mode: "0644"',
};

const CONF = extension(".conf");

/**
 * What each reader requires of a file, from its manual on Debian. Where a configuration file names the pattern, as with
 * nginx, it is the one that the package ships.
 */
export const DROP_IN_DIRECTORIES: readonly DropInDirectory[] = [
  {
    directory: /^\/etc\/sudoers\.d$/,
    reader: "sudo",
    name: {
      isMet: (name) => !/\.|~$/.test(name),
      rule: "whose names have no dot and do not end in ~",
      hint: "rename it, such as with _ for each dot",
    },
    permissions: [
      OWNED_BY_ROOT,
      {
        isMet: ({ mode, hasRootGroup }) => (mode & (hasRootGroup ? 0o002 : 0o022)) === 0,
        rule: "that only root can write",
        hint: 'set mode: "0440"',
      },
    ],
  },
  {
    directory: /^\/etc\/cron\.d$/,
    reader: "Debian's cron",
    name: PLAIN_NAME,
    permissions: [OWNED_BY_ROOT, WRITABLE_BY_OWNER],
    content: [
      {
        isMet: (text) => /^[ \t]*(#|$)/.test(text.slice(text.lastIndexOf("\n") + 1)),
        rule: "whose last entry ends with a newline",
        hint: "add the newline, such as with content: |",
      },
      {
        isMet: (text) => !/^[ \t]*(@\w+|[\d*]\S*([ \t]+\S+){4})[ \t]+\//m.test(text),
        rule: "in which each entry names a user before its command",
        hint: "add the user after the schedule, or use a cron resource",
      },
    ],
  },
  {
    directory: /^\/etc\/cron\.(hourly|daily|weekly|monthly|yearly)$/,
    reader: "Debian's run-parts",
    name: PLAIN_NAME,
    permissions: [{ isMet: ({ mode }) => (mode & 0o111) !== 0, rule: "that are executable", hint: 'set mode: "0755"' }],
    content: [
      {
        isMet: (text) => text.startsWith("#!") || text.startsWith("\x7fELF"),
        rule: "that name their interpreter in the first line",
        hint: "start it with #!/bin/sh",
      },
    ],
  },
  {
    directory: /^\/etc\/logrotate\.d$/,
    reader: "logrotate",
    permissions: [OWNED_BY_ROOT, WRITABLE_BY_OWNER],
  },
  { directory: /^\/etc\/apt\/apt\.conf\.d$/, reader: "apt", name: aptName("conf", true) },
  { directory: /^\/etc\/apt\/preferences\.d$/, reader: "apt", name: aptName("pref", true) },
  { directory: /^\/etc\/apt\/sources\.list\.d$/, reader: "apt", name: aptName("list|sources", false) },
  { directory: /^\/etc\/apt\/trusted\.gpg\.d$/, reader: "apt", name: extension(".asc", ".gpg") },
  {
    directory: /^\/usr\/local\/share\/ca-certificates(\/|$)/,
    reader: "update-ca-certificates",
    name: extension(".crt"),
  },
  { directory: /^\/etc\/ssh\/sshd_config\.d$/, reader: "sshd", name: CONF },
  { directory: /^\/etc\/security\/limits\.d$/, reader: "pam_limits", name: CONF },
  { directory: /^\/etc\/profile\.d$/, reader: "a login shell", name: extension(".sh", ".csh") },
  { directory: /^\/etc\/ld\.so\.conf\.d$/, reader: "ldconfig", name: CONF },
  { directory: /^\/etc\/modprobe\.d$/, reader: "modprobe", name: CONF },
  { directory: /^\/etc\/udev\/rules\.d$/, reader: "udev", name: extension(".rules") },
  { directory: /^\/etc\/systemd\/ntp-units\.d$/, reader: "timedatectl", name: extension(".list") },
  {
    directory: /^\/etc\/((sysctl|tmpfiles|sysusers|modules-load|binfmt|environment)\.d|systemd\/.*\.d)$/,
    reader: "systemd",
    name: CONF,
  },
  {
    directory: /^\/etc\/systemd\/network$/,
    reader: "systemd-networkd",
    permissions: [
      {
        isMet: ({ mode, isOwnedByRoot, hasRootGroup }) =>
          !isOwnedByRoot || (mode & (hasRootGroup ? 0o004 : 0o044)) !== 0,
        rule: "that its own account can read",
        hint: 'set group: systemd-network and mode: "0640"',
      },
    ],
  },
  { directory: /^\/etc\/netplan$/, reader: "netplan", name: extension(".yaml") },
  {
    directory: /^\/etc\/NetworkManager\/system-connections$/,
    reader: "NetworkManager",
    permissions: [
      OWNED_BY_ROOT,
      { isMet: ({ mode }) => (mode & 0o077) === 0, rule: "that only root can access", hint: 'set mode: "0600"' },
    ],
  },
  { directory: /^\/etc\/fail2ban\/(jail|fail2ban)\.d$/, reader: "fail2ban", name: extension(".conf", ".local") },
  { directory: /^\/etc\/rsyslog\.d$/, reader: "rsyslog", name: CONF },
  { directory: /^\/etc\/nginx\/(conf\.d|modules-enabled)$/, reader: "nginx", name: CONF },
  { directory: /^\/etc\/apache2\/(conf|sites)-enabled$/, reader: "Apache", name: CONF },
  { directory: /^\/etc\/php\/[^/]+\/fpm\/pool\.d$/, reader: "PHP-FPM", name: CONF },
  { directory: /^\/etc\/postgresql\/[^/]+\/[^/]+\/conf\.d$/, reader: "PostgreSQL", name: CONF },
];
