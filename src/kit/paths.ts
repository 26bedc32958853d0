/** Returns the parent directory of an absolute path, such as `/etc` for `/etc/a`. */
export function directoryOf(path: string): string {
  return path.slice(0, path.lastIndexOf("/")) || "/";
}

/** Returns what follows the last slash, such as `a` for `/etc/a`. */
export function baseName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

export function isWithin(path: string, directory: string): boolean {
  return path === directory || path.startsWith(`${directory}/`);
}

/** Returns the way from a directory to a path. Both start at the same root, and `directory` is empty or ends with a slash. */
export function relativePath(directory: string, path: string): string {
  if (path.startsWith(directory)) return path.slice(directory.length);
  return `../${relativePath(directory.replace(/[^/]*\/$/, ""), path)}`;
}

/** Returns an absolute path without `.`, `..` and repeated slashes. */
export function normalizePath(path: string): string {
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  return `/${parts.join("/")}`;
}
