import { FLEET_FILE } from "../../../desired/layout.ts";

/** The example fleet of this repository, by path. The build embeds it, so that an installed package has it too. */
declare const __ROLLCALL_EXAMPLE__: Readonly<Record<string, string>>;

/** The example's files. Its fleet.yaml keeps only the settings that `fleetFile`, the text for a new fleet, does not have. */
export function exampleFleet(fleetFile: string): Readonly<Record<string, string>> {
  const settings = (__ROLLCALL_EXAMPLE__[FLEET_FILE] ?? "").replace(/^.*?\ndefaults:[^\n]*\n/s, "");
  return { ...__ROLLCALL_EXAMPLE__, [FLEET_FILE]: fleetFile + settings };
}
