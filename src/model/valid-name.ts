/** Converts an external host or group name to a valid rollcall name. */
export function toValidName(written: string): string {
  const name = written
    .toLowerCase()
    .replace(/[^a-z0-9._-]+/g, "-")
    .replace(/^[^a-z0-9]+/, "")
    .slice(0, 63);
  return name === "" ? "unnamed" : name;
}
