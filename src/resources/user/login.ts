import { namePattern } from "../../kit/name-pattern.ts";
import { type Account, linesOfAuthorizedKeys } from "../../model/node/accounts.ts";
import type { NodeFacts, PathFact } from "../../model/node/node-facts.ts";
import type { Probe, ProbeQuery } from "../../model/node/probe.ts";
import { probeAnswerLines } from "../../model/node/probe.ts";
import script from "./login.sh";

const LOGIN: Probe = { name: "login", script };

export const ROOT_IS_REFUSED = "PermitRootLogin is off";

interface Named {
  readonly name: string;
  readonly uid?: number | undefined;
  readonly home?: string | undefined;
}

export interface KeyFile {
  readonly path: string;
  readonly found: PathFact["found"];
  /** The keys in the file, or null if it cannot be read because it is a link, a special file or too large. */
  readonly keys: readonly string[] | null;
}

/** How sshd authenticates one account. */
export interface SshLoginSettings {
  /** The key files of this account alone, in sshd's order. Declared keys go into the first. */
  readonly own: readonly KeyFile[];
  /** Key files that sshd reads for other accounts too. rollcall never changes them for one account. */
  readonly shared: readonly KeyFile[];
  values(setting: string): readonly string[];
  is(setting: string, value: string): boolean;
}

export function loginQuery({ name, uid, home }: Named): ProbeQuery {
  return { probe: LOGIN, key: `${name}:${uid ?? ""}:${home ?? ""}` };
}

export function defaultHome({ name, home }: Named): string {
  return home ?? (name === "root" ? "/root" : `/home/${name}`);
}

export function defaultKeyFile(account: Named): string {
  return `${defaultHome(account)}/.ssh/authorized_keys`;
}

/** Returns how sshd authenticates an account. The default key file is assumed if sshd's settings could not be read. */
export function readSshLoginSettings(account: Named, facts: NodeFacts): SshLoginSettings {
  const lines = probeAnswerLines(loginQuery(account), facts);
  const values = (setting: string): string[] =>
    lines.flatMap((line) => (line.startsWith(`${setting} `) ? line.slice(setting.length + 1) : []));
  const read = (path: string): KeyFile => {
    const found = facts.paths.get(path)?.found ?? null;
    const bytes = facts.texts.get(path) ?? null;
    const isEmpty = found === null || [path, found.target].includes("/dev/null");
    return { path, found, keys: bytes === null && !isEmpty ? null : linesOfAuthorizedKeys(bytes) };
  };

  const own = values("strictmodes").length > 0 ? values("own") : [defaultKeyFile(account)];
  return {
    own: [...new Set(own)].map(read),
    shared: values("shared").map(read),
    values,
    is: (setting, value) => values(setting).includes(value),
  };
}

/** Describes the ways to log in to an account other than its declared keys. */
export function listUndeclaredCredentials(
  name: string,
  declared: readonly string[],
  login: SshLoginSettings,
): readonly string[] {
  const configured = (setting: string): string[] => login.values(setting).filter((value) => value !== "none");
  const files = login.shared.filter(({ keys }) => keys === null || keys.some((key) => !declared.includes(key)));
  const takesPassword =
    login.is("passwordauthentication", "yes") && (name !== "root" || login.is("permitrootlogin", "yes"));

  return [
    ...files.map(({ path }) => `keys in ${path}`),
    ...configured("authorizedkeyscommand").map((line) => `keys from AuthorizedKeysCommand ${line.split(" ")[0]}`),
    ...configured("trustedusercakeys").map((path) => `certificates of the CAs in ${path}`),
    ...(takesPassword && login.is("password", "set") ? ["its password"] : []),
    ...login.values("unreadable").map((path) => `whatever ${path} allows, which could not be evaluated`),
  ];
}

/** Returns the reasons why sshd refuses an account's declared keys although they are installed. */
export function loginRefusalReasons(
  name: string,
  account: Account,
  login: SshLoginSettings,
  facts: NodeFacts,
): readonly string[] {
  const groups = [account.group, ...account.groups];
  // A setting that depends on the client's address may admit the keys from where they are used.
  const forAllClients = (setting: string): readonly string[] =>
    login.is("by-client", setting) ? [] : login.values(setting);
  const lists = (setting: string, names: readonly string[]): boolean =>
    forAllClients(setting).some((entry) => {
      // USER@HOST admits the user from somewhere, but does not deny the user everywhere.
      const pattern = setting === "allowusers" ? entry.replace(/@.*/, "") : entry;
      return names.some((name) => namePattern(pattern)(name));
    });

  const omits = (setting: string, names: readonly string[]): boolean =>
    forAllClients(setting).length > 0 && !lists(setting, names);
  const isChrooted = login.values("chrootdirectory").some((directory) => directory !== "none");
  const mustChangePassword = login.is("age", "over") || (login.is("age", "due") && !login.is("password", "set"));
  const causes = {
    [`its shell ${account.shell} is missing`]: login.is("shell", "missing") && !isChrooted,
    "its password has expired, which PAM also holds against keys": login.is("usepam", "yes") && mustChangePassword,
    "/etc/nologin exists": account.uid !== 0 && login.is("nologin", "yes"),
    "AuthenticationMethods omits publickey": forAllClients("authenticationmethods").some(
      (all) => !/any|publickey/.test(all),
    ),
    "the account has expired": login.is("expired", "yes"),
    "the account is locked": login.is("usepam", "no") && login.is("password", "locked"),
    "PubkeyAuthentication is off": forAllClients("pubkeyauthentication").includes("no"),
    [ROOT_IS_REFUSED]: account.uid === 0 && login.is("permitrootlogin", "no"),
    "AllowUsers or AllowGroups omits it": omits("allowusers", [name]) || omits("allowgroups", groups),
    "DenyUsers or DenyGroups lists it": lists("denyusers", [name]) || lists("denygroups", groups),
    "others can write to its home directory":
      login.own[0]?.path.startsWith(`${account.home}/`) === true &&
      violatesStrictModes(name, account.home, login, facts),
  };
  return Object.entries(causes).flatMap(([cause, holds]) => (holds ? cause : []));
}

/**
 * Returns whether a path's owner or mode violates sshd's `StrictModes`. Debian's sshd tolerates write access for the
 * user's private group.
 */
export function violatesStrictModes(name: string, path: string, login: SshLoginSettings, facts: NodeFacts): boolean {
  const found = facts.paths.get(path)?.found ?? null;
  if (found === null || found.type === "link" || !login.is("strictmodes", "yes")) return false;
  const forbidden = found.group === name ? 0o002 : 0o022;
  return ![name, "root"].includes(found.owner) || (Number.parseInt(found.mode, 8) & forbidden) !== 0;
}
