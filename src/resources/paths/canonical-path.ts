/** Resolves Debian's standard directory symlinks, such as `/bin` to `/usr/bin` and `/var/run` to `/run`. */
export function canonicalPath(path: string): string {
  return path
    .replace(/^(?=\/(?:bin|sbin|lib|lib32|lib64|libx32)(?:\/|$))/, "/usr")
    .replace(/^\/var\/run(?=\/|$)/, "/run");
}

/** Returns `path` relative to `directory`: empty for the directory itself, and null if it is outside. */
export function pathInside(directory: string, path: string): string | null {
  const outer = `${canonicalPath(directory)}/`;
  const inner = `${canonicalPath(path)}/`;
  return inner.startsWith(outer) ? inner.slice(outer.length, -1) : null;
}
