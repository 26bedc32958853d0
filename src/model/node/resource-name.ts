import type { ResourceTypeName } from "./drift-item.ts";

interface ResourceKey {
  readonly type: ResourceTypeName;
  readonly id: string;
}

/** Returns the display name of a drift item's resource. */
export function itemName(item: { readonly resource: ResourceKey; readonly declared?: unknown }): string {
  return resourceName(item.resource, item.declared);
}

/**
 * Returns a resource's display name, such as `file:/etc/motd`, from its declaration. The id is used only as a fallback,
 * because its author can choose a misleading one.
 */
export function resourceName({ type, id }: ResourceKey, declared: unknown): string {
  const record =
    typeof declared === "object" && declared !== null ? (declared as Readonly<Record<string, unknown>>) : {};
  const text = (key: string): string | null => (typeof record[key] === "string" ? (record[key] as string) : null);
  const user = "restart_on" in record ? text("user") : null;

  const part = text("name") ?? text("match") ?? text("line");
  if (text("path") !== null && part !== null)
    return `${type}:${text("path")} ${part
      .replace(/[\s\p{Cc}]+/gu, " ")
      .trim()
      .slice(0, 1000)}`.trim();

  const name =
    text("path") ?? text("name") ?? text("creates") ?? text("run")?.trim().split("\n")[0]?.slice(0, 60).trim();
  return name === undefined ? id : `${type}:${name}${user === null ? "" : ` of ${user}`}`;
}

/**
 * Guesses from their names whether a file under /etc configures a systemd unit. `file` is a name such as
 * `file:/etc/x.conf`.
 */
export function isConfigurationOf(unit: string, file: string): boolean {
  const stem = unit.replace(/(@.*)?\.\w+$/, "");
  // cron reads its jobs again by itself.
  const isDropIn = stem !== "cron" && file.startsWith(`file:/etc/${stem}.d/`);
  return isDropIn || file === `file:/etc/${stem}.conf` || file.startsWith(`file:/etc/${stem}/`);
}
