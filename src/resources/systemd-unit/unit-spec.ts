export interface UnitSpec {
  readonly type: "systemd_unit";
  readonly id: string;
  /** The unit's name with its suffix, such as `caddy.service` or `backup@home.timer`. */
  readonly name: string;
  /** Whether the unit runs. If omitted, this is not managed. */
  readonly state?: "started" | "stopped" | undefined;
  readonly enabled?: boolean | undefined;
  /** The path of the unit file, which must exist before the unit is started or enabled. */
  readonly unit_file?: string | undefined;
  readonly restart_on: readonly string[];
  readonly reload_on: readonly string[];
  readonly validate?: string | undefined;
  /** The account whose user manager runs the unit. It is omitted for system units. */
  readonly user?: string | undefined;
}

/** Returns the declaration if it is of this type. */
export function asSystemdUnit(spec: { readonly type: string }): UnitSpec | undefined {
  return spec.type === "systemd_unit" ? (spec as UnitSpec) : undefined;
}
