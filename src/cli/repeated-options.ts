import type { Command } from "commander";

export const REPEATED_OPTION = "rollcall.repeatedOption";

/** Makes a second, different value of an option a usage error. Commander would keep only the last one. */
export function refuseRepeatedOptions(command: Command): void {
  for (const option of command.options.filter(({ required }) => required)) {
    const values = new Set<string>();
    command.on(`option:${option.name()}`, (value: string) => {
      values.add(value);

      const isCollected = Array.isArray(command.getOptionValue(option.attributeName()));
      if (values.size > 1 && !isCollected)
        command.error(`${option.long} takes one value, and was given several`, { code: REPEATED_OPTION });
    });
  }
  command.commands.forEach(refuseRepeatedOptions);
}
