import type { Command } from "commander";
import type { TypedCommand } from "../features/github/protected-push.ts";

/** Describes the command that was run, without its defaults and the global options. */
export function typedCommand(command: Command): TypedCommand {
  const given = command.options.filter((option) => command.getOptionValueSource(option.attributeName()) === "cli");
  return {
    path: pathOf(command),
    operands: command.args,
    options: new Map(
      given.map((option) => {
        const values = option.isBoolean() ? [] : [command.getOptionValue(option.attributeName())].flat();
        return [option.name(), values.map(String)];
      }),
    ),
  };
}

function pathOf(command: Command): readonly string[] {
  return command.parent === null ? [] : [...pathOf(command.parent), command.name()];
}
