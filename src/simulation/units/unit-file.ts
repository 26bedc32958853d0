/** The settings of a systemd unit that affect the simulation. */
export interface UnitDefinition {
  /** The service type, such as `simple` or `oneshot`. It is empty for units that are not services. */
  readonly type: string;
  readonly remainAfterExit: boolean;
  /** The `ExecStart=` command lines, unparsed. */
  readonly execStart: readonly string[];
  readonly execReload: readonly string[];
  readonly restart: string;
  /** The `EnvironmentFile=` values. A leading dash means that the file may be missing. */
  readonly environmentFiles: readonly string[];
  /** The `ConditionPathExists=` values. A start does nothing if one of them is not met. */
  readonly conditionPaths: readonly string[];
  /** The directories in which enabling creates links, such as `multi-user.target.wants`. */
  readonly linkDirectories: readonly string[];
  readonly aliases: readonly string[];
  readonly also: readonly string[];
  /** True for a service without a command, which systemd reports as `bad-setting`. */
  readonly incomplete: boolean;
}

/** Parses a unit's file and its drop-ins, concatenated into one text. */
export function parseUnitFile(name: string, text: string): UnitDefinition {
  const settings = readSettings(text);
  const list = (key: string): string[] => settings.get(key) ?? [];
  const words = (key: string): string[] => list(key).flatMap((value) => value.split(/\s+/).filter(Boolean));
  const last = (key: string, otherwise: string): string => list(key).at(-1) ?? otherwise;
  const service = name.endsWith(".service");
  const execStart = list("Service.ExecStart");

  return {
    type: service ? last("Service.Type", execStart.length === 0 ? "oneshot" : "simple") : "",
    remainAfterExit: /^(yes|true|on|1)$/i.test(last("Service.RemainAfterExit", "no")),
    execStart,
    execReload: list("Service.ExecReload"),
    restart: last("Service.Restart", "no"),
    environmentFiles: list("Service.EnvironmentFile"),
    conditionPaths: list("Unit.ConditionPathExists"),
    linkDirectories: [
      ...words("Install.WantedBy").map((target) => `${target}.wants`),
      ...words("Install.RequiredBy").map((target) => `${target}.requires`),
    ],
    aliases: words("Install.Alias"),
    also: words("Install.Also"),
    incomplete: service && execStart.length === 0 && list("Service.ExecStop").length === 0,
  };
}

/** Parses unit settings into a map from `Section.Key` to values. An empty value resets the setting. */
function readSettings(text: string): Map<string, string[]> {
  const settings = new Map<string, string[]>();
  let section = "";
  for (const line of text.replace(/\\\n\s*/g, " ").split("\n")) {
    const header = /^\[(.+)\]\s*$/.exec(line);
    const setting = /^\s*([A-Za-z0-9]+)\s*=\s*(.*?)\s*$/.exec(line);
    if (header?.[1] !== undefined) section = header[1];
    if (setting?.[1] === undefined) continue;
    const key = `${section}.${setting[1]}`;
    const value = setting[2] ?? "";
    settings.set(key, value === "" ? [] : [...(settings.get(key) ?? []), value]);
  }
  return settings;
}
