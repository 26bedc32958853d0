import { expect, it } from "vitest";
import { followAdvice, readAdvice } from "./follow-advice.ts";

const shellWith = (answers) => ({ attempt: async (line: string) => ({ code: 0, output: "", ...answers[line] }) });

it("reads lists and first alternatives, without comments and placeholders", () => {
  const output = `next: repair it, then rollcall restore n1 --reason "…" (starts it), or rollcall board
next:\n  git push -u origin HEAD   # then merge\n  rollcall secret set NAME\nrollcall plan`;
  expect(readAdvice(output)).toEqual(['rollcall restore n1 --reason "as advised"', "git push -u origin HEAD"]);
});

it.each([
  [
    "leads in a circle",
    { "rollcall board": { output: "next: rollcall audit" }, "rollcall audit": { output: "next: rollcall board" } },
  ],
  ["failed", { "rollcall board": { code: 2 } }],
])("throws if the advice %s", async (message, answers) => {
  await expect(followAdvice(shellWith(answers), "next: rollcall board")).rejects.toThrow(message);
});
