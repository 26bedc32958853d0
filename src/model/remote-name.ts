interface RemoteAddress {
  readonly scheme: string;
  readonly user?: string;
  /** Empty for a path on this machine. */
  readonly host: string;
  readonly port?: string;
  readonly path: string;
}

/** What git passes to ssh. */
export interface SshTarget {
  /** `HOST` or `USER@HOST`. */
  readonly destination: string;
  readonly port: string | null;
}

const URL_FORM =
  /^(?<scheme>[a-z][a-z0-9+.-]*):\/\/(?:(?<user>[^/@]*)@)?(?<host>[^/:]*)(?::(?<port>\d*))?(?<path>\/.*)$/i;
/** A slash before the colon makes it a path. */
const SCP_FORM = /^(?:(?<user>[^/:@]*)@)?(?<host>[^/:]+):(?<path>.*)$/;
const GITHUB = /^((www|ssh)\.)?github\.com$/;

function parseAddress(url: string): RemoteAddress {
  const parts = (URL_FORM.exec(url) ?? SCP_FORM.exec(url))?.groups;
  return parts === undefined
    ? { scheme: "file", host: "", path: url }
    : { host: "", path: "", scheme: "ssh", ...parts };
}

/**
 * The stable name of a git remote: `owner/name` on GitHub, `host/path` elsewhere, a path on this machine. Every way to
 * one repository has one name: SSH or HTTPS, with or without user, port and `.git`.
 */
export function remoteName(url: string): string {
  return nameOf(parseAddress(url));
}

function nameOf({ host, path }: RemoteAddress): string {
  const plain = path.replace(/\/+$/, "").replace(/\.git$/, "");
  if (host === "") return plain;
  const server = host.toLowerCase();
  const place = plain.replace(/^\/+/, "");
  return GITHUB.test(server) ? place.toLowerCase() : `${server}/${place}`;
}

/** Returns null for a remote that git does not reach over SSH. */
export function sshTargetOf(url: string): SshTarget | null {
  const { scheme, user, host, port } = parseAddress(url);
  if (!/^(ssh|git\+ssh|ssh\+git)$/i.test(scheme)) return null;
  return { destination: user ? `${user}@${host}` : host, port: port || null };
}

/**
 * The names of a remote whose host the SSH configuration maps to `realHost`. The first is the one that other clones will compute too.
 * The other still counts, because releases up to 0.2.0 wrote an alias into `home`.
 */
export function remoteNames(url: string, realHost: string | null): readonly [string, ...string[]] {
  const written = remoteName(url);
  if (realHost === null) return [written];
  const address = parseAddress(url);
  const resolved = nameOf({ ...address, host: realHost });
  if (resolved === written) return [written];
  return isRouteTo(address.host.toLowerCase(), realHost.toLowerCase()) ? [written, resolved] : [resolved, written];
}

/** An address, a tunnel or an endpoint such as `altssh.gitlab.com` is one machine's route to a host, and not that host's name. */
function isRouteTo(host: string, realHost: string): boolean {
  const isAddress = /^[\d.]+$|:/.test(realHost) || realHost === "localhost";
  return GITHUB.test(host) || isAddress || realHost.endsWith(`.${host}`);
}

/** `home`: as fleet.yaml has it. GitHub does not tell capitals apart. */
export function isHome(home: string, remote: string): boolean {
  return home === remote || (/^[^/]+\/[^/]+$/.test(home) && home.toLowerCase() === remote);
}
