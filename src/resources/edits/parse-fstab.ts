/** One line of fstab. Its fields keep their escapes, such as `\040` for a space. */
export interface FstabEntry {
  readonly source: string;
  readonly point: string;
  readonly type: string;
  readonly options: readonly string[];
}

/** Returns the mounts and swap areas in a text of fstab. */
export function parseFstab(text: string): readonly FstabEntry[] {
  return text.split("\n").flatMap((line) => {
    const [source = "", point = "", type = "", options = ""] = line.trim().split(/\s+/);
    const isEntry = !source.startsWith("#") && (point.startsWith("/") || type === "swap");
    return isEntry ? { source, point: point.replace(/(?<=.)\/+$/, ""), type, options: options.split(",") } : [];
  });
}
