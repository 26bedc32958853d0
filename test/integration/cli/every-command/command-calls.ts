import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { addressOf, PORT, type Release } from "../../../compatibility/releases/fixture.ts";
import { ADMIN_PERMISSIONS } from "../../../support/github/admin-routes.ts";
import { startGitHub } from "../../../support/github/server.ts";
import { World } from "../../../support/github/world.ts";
import type { CommandGroups } from "./calls.ts";

const COMMITTER = ["-c", "user.name=t", "-c", "user.email=t@example.org"];

const SCRATCH_FILES = {
  hosts: "[web]\nw1 ansible_host=127.0.0.11 ansible_password=x\n",
  "site.yml": "- hosts: web\n  tasks:\n    - file: { path: /srv/a, state: directory }\n    - unknown_module: {}\n",
  "event.json": JSON.stringify({ repository: { full_name: "acme/fleet", default_branch: "main" } }),
};

/** What commands read from standard input. */
const INPUTS: Readonly<Record<string, string>> = {
  "secret set other": "another-value",
  "secret import --prefix shop": "TOKEN=the-first-password\n",
  "node sync --source cloud": JSON.stringify({ c1: { address: "127.0.0.12", class: "server" } }),
};

/** Where the calls of `calls.ts` run. */
export interface CallSite {
  readonly release: Release;
  readonly repository: { git(...words: string[]): string };
  readonly scratch: string;
  readonly keyFile: string;
  /** The environment of the commands, which is edited between groups. */
  readonly environment: Record<string, string | undefined>;
}

export interface Call {
  /** The call as it is listed. */
  readonly command: string;
  readonly words: readonly string[];
  readonly input: string | undefined;
}

/** Yields each call of rollcall with what it needs in place, and calls `reset` after each group. */
export async function* callsOf(site: CallSite, groups: CommandGroups, reset: () => void): AsyncGenerator<Call> {
  const { repository, scratch, environment } = site;
  const path = process.env.PATH;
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
  try {
    for (const group of groups) {
      if (group.includes("ci audit")) Object.assign(environment, workflow);
      // The output must not depend on this machine's container engine, and its rehearsals must stay untouched.
      environment.PATH = group.includes("rehearse clean") ? onlyGit : path;
      for (const command of group) {
        if (command.startsWith("git ")) repository.git(...COMMITTER, ...command.split(" ").slice(1));
        else yield { command, words: wordsOf(command, site), input: INPUTS[command] };
      }
      environment.PATH = path;
      reset();
    }
  } finally {
    await github.close();
  }
}

function wordsOf(command: string, { scratch, keyFile, release }: CallSite): string[] {
  return command
    .replaceAll("$T", scratch)
    .replace("$KEY", keyFile)
    .replace("$ACTION", `acme/rollcall@${"b".repeat(40)}`)
    .replace("$N3", `${addressOf(release, 2)} --port ${PORT}`)
    .split(" ")
    .map((word) => word.replace(/^n2_/, "n2 "));
}
