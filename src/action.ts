import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getBooleanInput, getInput, getMultilineInput, setOutput } from "@actions/core";

/** Maps each action input that the CLI reads from the environment to its variable. */
const IN_ENVIRONMENT = {
  token: "GITHUB_TOKEN",
  "ssh-key": "ROLLCALL_SSH_KEY",
  "ssh-signer": "ROLLCALL_SSH_SIGNER",
  "signing-key": "ROLLCALL_SIGNING_KEY",
  "parcel-key": "ROLLCALL_PARCEL_KEY",
};
/**
 * Action inputs that become CLI options of the same name. They come from a manual workflow run or a pull request
 * comment.
 */
const OPTIONS = ["accept_escalation", "take_over_lock", "main_rewritten", "instead", "answer_to"];

// This is the entry point of the GitHub action. It turns the inputs into arguments of rollcall without using a shell.
for (const [input, variable] of Object.entries(IN_ENVIRONMENT)) {
  const value = getInput(input);
  if (value !== "") process.env[variable] = value;
}
const words = getInput("command") === "release" ? releaseArguments() : ciArguments();
process.argv.splice(2, Number.POSITIVE_INFINITY, "-C", getInput("directory") || ".", ...words);
await import("./main.ts");
setOutput("exit-code", process.exitCode ?? 0);

function ciArguments(): readonly string[] {
  const directory = mkdtempSync(join(process.env.RUNNER_TEMP || tmpdir(), "rollcall-"));
  setOutput("folder", directory);
  return ["ci", getInput("command"), "--output", directory, ...getMultilineInput("arguments"), ...toOptions(OPTIONS)];
}

function releaseArguments(): readonly string[] {
  const values = getMultilineInput("set").map((line) => `--set=${line}`);
  const flags = ["merge", "dry-run"]
    .filter((input) => getInput(input) !== "" && getBooleanInput(input))
    .map((input) => `--${input}`);
  return ["release", ...values, ...toOptions(["files", "stack", "timeout"]), ...flags, "--", getInput("role")];
}

function toOptions(inputs: readonly string[]): readonly string[] {
  return inputs
    .filter((input) => getInput(input) !== "")
    .map((input) => `--${input.replaceAll("_", "-")}=${getInput(input)}`);
}
