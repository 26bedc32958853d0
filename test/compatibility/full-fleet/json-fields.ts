import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ADMIN_PERMISSIONS } from "../../support/github/admin-routes.ts";
import { startGitHub } from "../../support/github/server.ts";
import { World } from "../../support/github/world.ts";
import { addressOf, PORT } from "../releases/fixture.ts";
import type { FixtureFleet } from "./fixture-fleet.ts";
import { JSON_COMMANDS } from "./json-commands.ts";

const COMMITTER = ["-c", "user.name=t", "-c", "user.email=t@example.org"];

const SCRATCH_FILES = {
  hosts: "[web]\nw1 ansible_host=127.0.0.11 ansible_password=x\n",
  "site.yml": "- hosts: web\n  tasks:\n    - file: { path: /srv/a, state: directory }\n    - unknown_module: {}\n",
  "event.json": JSON.stringify({ repository: { full_name: "acme/fleet", default_branch: "main" } }),
};

/** What commands read from standard input. */
const INPUTS: Readonly<Record<string, string>> = {
  "secret set other": "another-value",
  "node sync --source cloud": JSON.stringify({ c1: { address: "127.0.0.12", class: "server" } }),
};

/** Runs every command with `--json`, and returns one line for its exit code and for each field with its type. */
export async function printedJsonFields(fleet: FixtureFleet): Promise<string[]> {
  const { repository, scratch } = fleet;
  for (const [name, text] of Object.entries(SCRATCH_FILES)) writeFileSync(join(scratch, name), text);
  const onlyGit = join(scratch, "bin");
  mkdirSync(onlyGit);
  symlinkSync(execFileSync("which", ["git"], { encoding: "utf8" }).trim(), join(onlyGit, "git"));
  const world = new World(Date.now());
  const github = await startGitHub(world);
  const permissions = [...ADMIN_PERMISSIONS, "issues:write", "pull_requests:write", "deployments:write"];
  const workflow = {
    GITHUB_API_URL: github.url,
    GITHUB_REPOSITORY: "acme/fleet",
    GITHUB_TOKEN: world.token("token", { kind: "person", login: "octocat", permissions }),
    GITHUB_EVENT_NAME: "push",
    GITHUB_EVENT_PATH: join(scratch, "event.json"),
    GITHUB_REF: "refs/heads/main",
    GITHUB_SHA: repository.git("rev-parse", "HEAD").trim(),
  };
  const lines = new Set<string>();
  try {
    for (const group of JSON_COMMANDS[fleet.version]) {
      if (group.includes("ci audit")) Object.assign(fleet.environment, workflow);
      // The output must not depend on this machine's container engine, and its rehearsals must stay untouched.
      fleet.environment.PATH = group.includes("rehearse clean") ? onlyGit : (process.env.PATH ?? "");
      for (const command of group) {
        if (command.startsWith("git ")) repository.git(...COMMITTER, ...command.split(" ").slice(1));
        else for (const line of await fieldsPrintedBy(fleet, command)) lines.add(`${command}: ${line}`);
      }
      repository.git("reset", "-q", "--hard");
      repository.git("clean", "-qfd");
    }
  } finally {
    await github.close();
  }
  return [...lines];
}

async function fieldsPrintedBy(
  { repository, scratch, keyFile, release }: FixtureFleet,
  command: string,
): Promise<string[]> {
  const words = command
    .replaceAll("$T", scratch)
    .replace("$KEY", keyFile)
    .replace("$ACTION", `acme/rollcall@${"b".repeat(40)}`)
    .replace("$N3", `${addressOf(release, 2)} --port ${PORT}`)
    .split(" ")
    .map((word) => word.replace(/^n2_/, "n2 "));
  const { code, stdout } =
    command in INPUTS
      ? { code: 0, stdout: repository.pipe(INPUTS[command], ...words, "--json") }
      : await repository.rollcall(...words, "--json");
  const document = JSON.parse(stdout);
  // The content of each schema is pinned by `../surface/`.
  const depth = command === "schemas" ? 1 : Number.POSITIVE_INFINITY;
  const refusal = document.error === undefined ? "" : ` ${document.error.code}`;
  return [`exit ${code}${refusal}`, ...fieldsOf(document, "", depth).sort()];
}

function fieldsOf(value: unknown, path: string, depth: number): string[] {
  if (Array.isArray(value)) return [`${path} list`, ...value.flatMap((item) => fieldsOf(item, `${path}[]`, depth))];
  if (value === null) return [`${path} null`];
  if (typeof value !== "object" || depth === 0) return [`${path} ${typeof value}`];
  return Object.entries(value).flatMap(([key, inner]) => fieldsOf(inner, `${path}.${key}`, depth - 1));
}
