import type { Command } from "commander";
import type { Selection } from "../workspace/selectors.ts";
import { collectOption } from "./options.ts";

export interface SelectionFlags {
  readonly node?: readonly string[];
  readonly role?: readonly string[];
  readonly class?: readonly string[];
  readonly label?: readonly string[];
  readonly group?: readonly string[];
  readonly unit?: string;
}

export function addNodeSelectingCommand(program: Command, verb: string, description: string, names?: string): Command {
  return withSelection(program.command(verb).description(description), names);
}

export function withSelection(command: Command, names = "node names or aliases (default: all)"): Command {
  return command
    .argument("[nodes...]", names)
    .option("--node <pattern>", "nodes whose name matches, such as 'web-*' (repeatable)", collectOption)
    .option("--class <class>", "only nodes of this class (repeatable)", collectOption)
    .option("--label <key=value>", "only nodes with this label", collectOption)
    .option("--group <name>", "only nodes of this group", collectOption)
    .option("--role <role>", "only this role, on the nodes that have it (repeatable)", collectOption)
    .option("--unit <unit>", "only this unit, role:<name>");
}

export function selectionFromFlags(nodes: readonly string[], flags: SelectionFlags): Selection {
  const { node = [], role = [], class: classes = [], label = [], unit = null } = flags;
  return { nodes, patterns: node, roles: role, classes, labels: label, groups: flags.group ?? [], unit };
}
