import type { ResourceTypeName } from "./drift-item.ts";

interface ResourceKey {
  readonly type: ResourceTypeName;
  readonly id: string;
}

/** Of an item of a report. */
export function itemName(item: { readonly resource: ResourceKey; readonly declared?: unknown }): string {
  return resourceName(item.resource, item.declared);
}

/**
 * What a resource is on its node, `file:/etc/motd`, `systemd_unit:caddy.service`, from the record that declares it: people
 * are never shown an id in its place, which the author chose. A record that says nothing is called by its id.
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

/** Whether a file below /etc is a unit's configuration, as far as names tell. `file`: what the resource is. */
export function isConfigurationOf(unit: string, file: string): boolean {
  const stem = unit.replace(/(@.*)?\.\w+$/, "");
  return file === `file:/etc/${stem}.conf` || file.startsWith(`file:/etc/${stem}/`);
}
