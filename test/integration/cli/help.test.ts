import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { commandLine } from "../../../src/cli/program.ts";

const COMMANDS = commandLine("0", () => async () => {}).commands.map((command) => command.name());

function rollcall(...words: string[]): { status: number | null; text: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, ["dist/main.js", ...words], { encoding: "utf8" });
  return { status, text: stdout + stderr };
}

it.each(["--help", "-h", "help"])("%s fits on a screen of 80 by 24, and lists only commands that exist", (word) => {
  const { status, text } = rollcall(word);
  const lines = text.trimEnd().split("\n");
  const listed = [...text.matchAll(/^\w* {2,}(\S+) {2,}/gm)].map(([, name]) => name);
  expect(status).toBe(0);
  expect(lines.length).toBeLessThan(24);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(listed).toEqual(expect.arrayContaining(["reconcile", "rollback"]));
  expect(listed.filter((name) => !COMMANDS.includes(name))).toEqual([]);
  expect(text).toContain("rollcall help --all");
});

it("help --all lists every command", () => {
  const { status, text } = rollcall("help", "--all");
  expect(status).toBe(0);
  expect(COMMANDS.filter((name) => !text.includes(`\n  ${name} `))).toEqual([]);
});

it("doctor without --repo is wrong usage", () => {
  expect(rollcall("doctor")).toEqual({ status: 64, text: expect.stringContaining("--repo") });
});

it.each(["--dry-run", "--to=v1", "role:web"])("the rollback of a parcel refuses %s", (word) => {
  expect(rollcall("rollback", "parcel:api-2", word)).toEqual({
    status: 64,
    text: expect.stringContaining("takes no other unit, and no option but --reason"),
  });
});

it.each(["metrics", "node", "node add"])("help %s prints the same as that command's --help", (command) => {
  const help = rollcall("help", ...command.split(" "));
  expect(help).toEqual({ status: 0, text: expect.stringContaining(`Usage: rollcall ${command} `) });
  expect(help).toEqual(rollcall(...command.split(" "), "--help"));
});

it.each([
  [["set", "db", "hunter2"], "too many arguments"],
  [["set", "db", "a'b: c\nhunter2.", "d"], "too many arguments"],
  [["import", "--prefix", "app", "KEY=hunter2"], "too many arguments"],
  [["db=hunter2"], "unknown command"],
  [["generate", "db", "--type", "hunter2"], "an option has an invalid value"],
  [["set", "db", "--generation=hunter2"], "an option has an invalid value"],
  [["set", "db", "--value", "hunter2"], "unknown option"],
  ...["--hunter2", "--value=hunter2", "-phunter2", "-----BEGIN KEY-----\nhunter2==\n-----END KEY-----"].map((value) => [
    ["set", "db", value],
    "unknown option",
  ]),
])("the usage error of secret %j repeats no argument", (words, problem) => {
  const json = rollcall("--json", "secret", ...words);
  const message = `${problem}; arguments are not shown, in case one is a secret`;
  expect([json.status, JSON.parse(json.text).error.message]).toEqual([64, message]);
  expect(rollcall("secret", ...words)).toEqual({ status: 64, text: expect.not.stringContaining("hunter2") });
});

it.each([
  [["secret", "set"], "missing required argument 'name'"],
  [["secret", "import"], "required option '--prefix <name>' not specified"],
  [["validate", "--strikt=yes"], "unknown option '--strikt=yes'"],
  [["node", "show", "a", "secret"], "but got 2: a, secret."],
])("%j gets Commander's own message", (words, message) => {
  expect(rollcall(...words)).toEqual({ status: 64, text: expect.stringContaining(message) });
});

it("help for an unknown command is a usage error", () => {
  expect(rollcall("help", "nope")).toEqual({ status: 64, text: expect.stringContaining("unknown command 'nope'") });
});

it("the short help of rollout hides its rare commands, which --all lists and which keep their own help", () => {
  const listed = (...words: string[]) => rollcall(...words).text.match(/(?<=^ {2})[a-z][\w-]+/gm);
  const short = listed("rollout", "--help");
  const rare = listed("help", "rollout", "--all").filter((name) => !short.includes(name));
  expect(rare.sort()).toEqual(["approve-canary", "cancel", "force", "get", "nodes", "skip"]);
  expect(rollcall("rollout", "cancel", "--help").text).toContain("Usage: rollcall rollout cancel");
});

it.each([
  ["--unit", "apply --unit role:web --unit role:db"],
  ["--to", "rollback role:web --to v1 --to=v2"],
])("a second value of %s is wrong usage", (option, line) => {
  expect(rollcall(...line.split(" "))).toEqual({
    status: 64,
    text: expect.stringContaining(`${option} takes one value`),
  });
});
