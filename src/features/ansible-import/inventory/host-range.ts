/** A host pattern that expands to more hosts than this is assumed to be a mistake. */
const MAX_HOSTS = 10_000;

/** Expands Ansible host ranges such as `web[01:03]`, `[a:c]` and `[1:9:2]`. Any other pattern is returned unchanged. */
export function expandHosts(pattern: string): readonly string[] {
  const match = /^(.*?)\[(\d*|[A-Za-z]):(\d+|[A-Za-z])(?::(\d+))?\](.*)$/.exec(pattern);
  if (match === null) return [pattern];
  const [, before = "", first = "", last = "", step = "1", after = ""] = match;
  const between = membersOf(first || "0", last, Number(step));
  if (between === null) return [pattern];
  const rest = expandHosts(after);
  if (between.length * rest.length > MAX_HOSTS) return [pattern];
  return between.flatMap((member) => rest.map((end) => before + member + end));
}

function membersOf(first: string, last: string, step: number): readonly string[] | null {
  const isNumber = /^\d+$/.test(first);
  if (isNumber !== /^\d+$/.test(last) || step < 1) return null;

  const [from, to] = isNumber ? [Number(first), Number(last)] : [first.charCodeAt(0), last.charCodeAt(0)];
  const count = Math.floor((to - from) / step) + 1;
  if (count < 1 || count > MAX_HOSTS) return null;

  // A leading zero sets the width to which the numbers are padded.
  const width = first.startsWith("0") ? first.length : 0;
  return Array.from({ length: count }, (_, index) => {
    const member = from + index * step;
    return isNumber ? String(member).padStart(width, "0") : String.fromCharCode(member);
  });
}

/** Splits the port off a host pattern such as `badwolf.example.org:5309`. A bare IPv6 address is left intact. */
export function splitPort(pattern: string): { readonly pattern: string; readonly port: string | null } {
  const [, address, number] = /^\[([^\]]*(?:::|\.|(?::\w+){3})[^\]]*)\]:(\d+)$/.exec(pattern) ?? [];
  if (address !== undefined) return { pattern: address, port: number ?? null };
  const outside = pattern.replace(/\[[^\]]*\]/g, "");
  const port = /^[^:]*:(\d+)$/.exec(outside)?.[1];
  return port === undefined ? { pattern, port: null } : { pattern: pattern.slice(0, -port.length - 1), port };
}
