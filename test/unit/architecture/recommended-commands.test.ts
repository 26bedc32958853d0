import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { commandLine } from "../../../src/cli/program.ts";
import { formatCommand } from "../../../src/model/next-step.ts";
import { complaintOf } from "../cli/printed-commands.ts";
import { type RecommendedCommand, recommendedCommands, spelledCommands } from "./recommended-commands.ts";

const sources = readdirSync("src", { recursive: true, encoding: "utf8" })
  .filter((name) => name.endsWith(".ts"))
  .map((name) => ({ path: `src/${name}`, text: readFileSync(`src/${name}`, "utf8") }));
const COMMANDS = commandLine("0", () => async () => {}).commands.map((command) => command.name());

async function complaintsOf(commands: readonly RecommendedCommand[]): Promise<string[]> {
  const complaints: string[] = [];
  const distinct = new Map(commands.map((one) => [[one.name, ...one.words].join(" "), one]));
  for (const [text, { path, name, words }] of distinct) {
    const complaint = name === null ? "its name is not a literal" : await complaintOf([...name.split(" "), ...words]);
    if (complaint !== null) complaints.push(`${path}: ${text}: ${complaint}`);
  }
  return complaints;
}

describe("the lint rule against hints that spell a command", () => {
  it("finds no violation", () => expect(spelledCommands(sources, COMMANDS)).toEqual([]));

  it.each([
    ["src/features/audit/a.ts", 'refused({ hint: "rollcall node list" });'],
    ["src/features/audit/a.ts", 'const FIX =\n  "wait, then run rollcall migrate";'],
    ["src/desired/a.ts", "warn(path, `Run rollcall secret set $" + "{name}.`);"],
    ["src/plan/a.ts", "const next = `rollcall $" + "{words}`;"],
    ["src/features/audit/render-audit.ts", 'const step = { do: "run", command: "rollcall board --json" };'],
  ])("flags in %s the code %s", (path, text) => expect(spelledCommands([{ path, text }], COMMANDS)).toHaveLength(1));

  it.each(['const hint = "see rollcall manual https";', 'const hint = "rollcall cannot edit this file";'])(
    "accepts the code %s",
    (text) => expect(spelledCommands([{ path: "src/features/audit/a.ts", text }], COMMANDS)).toEqual([]),
  );
});

describe("a recommended command", () => {
  it("is accepted by the real command line, wherever the source builds one", async () => {
    const commands = recommendedCommands(sources);
    expect(commands.length).toBeGreaterThan(150);
    expect(await complaintsOf(commands)).toEqual([]);
  });

  it.each([
    'recommendCommand("node lists")',
    'recommendCommand("node show")',
    'formatCommand("plan", "--no-such-flag")',
    "formatCommand(name)",
  ])("is refused if it is built as %s", async (text) => {
    expect(await complaintsOf(recommendedCommands([{ path: "src/features/audit/a.ts", text }]))).toHaveLength(1);
  });

  it("has quotes only where a shell or the reader needs them", () => {
    expect(
      formatCommand("node set", "web-01", "roles+=web", "note=two words", "--generation", 7, "--reason", "…"),
    ).toBe(`rollcall node set web-01 roles+=web 'note=two words' --generation 7 --reason "…"`);
  });

  it("shows a NUL from an invalid file, instead of throwing", () => {
    expect(formatCommand("check", "a\0b")).toBe("rollcall check 'a\\0b'");
  });

  it("reaches rollcall with each word intact", () => {
    const words = ["two words", "it's", "$HOME", "*", "a;b", "", "~", "a=b", "a#b", "#b", "[::1]:22"];
    const script = `rollcall() { printf '%s\\n' "$@"; }; ${formatCommand("check", ...words)}`;
    expect(execFileSync("sh", ["-c", script], { encoding: "utf8" })).toBe(`${["check", ...words].join("\n")}\n`);
  });
});
