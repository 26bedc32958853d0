import { expect, it } from "vitest";
import { commandLine } from "../../../src/cli/program.ts";
import { complaintOf, printedCommands, wordsOf } from "./printed-commands.ts";

it("every rollcall command shown in messages and docs is accepted by the argument parser", async () => {
  const program = commandLine("0", () => async () => {});
  const printed = new Map<string, { readonly where: string; readonly words: readonly string[] }>();
  for (const command of printedCommands()) {
    const words = wordsOf(command, program);
    const isName = command.isQuoted && words.every((word) => /^[a-z]+$/.test(word));
    if (words.length > 0 && !isName) printed.set(words.join(" "), { where: command.where, words });
  }
  const wrong: string[] = [];
  for (const [text, { where, words }] of printed) {
    // An interpolated subcommand may be any subcommand of its group.
    const group = program.commands.find((one) => one.name() === words[0]);
    const neighbours = words[1] === "1" ? (group?.commands.map((one) => one.name()) ?? []) : [];
    const verbs = neighbours.length === 0 ? [words[1]] : neighbours;
    const complaints = await Promise.all(
      verbs.map((verb) => complaintOf(words.toSpliced(1, 1, ...(verb ? [verb] : [])))),
    );
    if (!complaints.includes(null)) wrong.push(`${where}: ${text}: ${complaints[0]}`);
  }
  expect(printed.size).toBeGreaterThan(100);
  expect(wrong).toEqual([]);
});
