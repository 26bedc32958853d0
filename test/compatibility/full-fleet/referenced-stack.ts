// What the fleet of release 0.8.0 adds on n3: a stack outside its role's directory, which an application's CI has released.
import { join } from "node:path";
import { MAIN } from "../../fleet/command-line.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { gitIn } from "../../support/git-remote/git-in.ts";
import { RELEASE_PERMISSIONS } from "../../support/github/release-routes.ts";
import { startGitHub } from "../../support/github/server.ts";
import { World } from "../../support/github/world.ts";

export const START_WIKI = "cd /srv/wiki; docker compose up -d";

/** Prints the release that runs, and a file that is mounted from outside the stack. */
export const READ_WIKI = "docker exec wiki-app-1 /bin/sh -c 'echo $RELEASE $OVERRIDDEN; cat /banner'";

export const BUILD_TITLE = "Add a search box";

/** `ship` leaves out the override, so no later version may deploy it. */
export const WIKI_FILES = {
  "host-roles/wiki.yaml": `role: wiki
description: A referenced stack.
resources:
  - { type: file, path: /srv/banner, source: /stacks/banner }
  - { type: compose, name: wiki, source: /stacks/wiki, path: /srv/wiki, ship: [compose.yaml, .env] }
`,
  "stacks/banner": "welcome\n",
  "stacks/wiki/.env": "TAG=1\n",
  "stacks/wiki/compose.override.yaml": "services: { app: { environment: { OVERRIDDEN: overridden } } }\n",
  "stacks/wiki/compose.yaml": `services:
  app:
    image: front:\${TAG}
    pull_policy: never
    network_mode: none
    restart: unless-stopped
    stop_signal: SIGKILL
    command: [/usr/bin/sleep, infinity]
    volumes: ["/usr:/usr:ro", "../banner:/banner:ro"]
`,
};

/** Runs `release` in an application's clone, and merges its pull request into the fleet in `directory`. */
export async function releaseWiki(directory: string, scratch: string): Promise<void> {
  const origin = join(scratch, "acme/fleet.git");
  const application = join(scratch, "wiki");
  gitIn(scratch, "clone", "-q", "--bare", directory, origin);
  gitIn(scratch, "clone", "-q", origin);
  gitIn(scratch, "init", "-qb", "main", application);
  gitIn(
    application,
    "-c",
    "user.name=t",
    "-c",
    "user.email=t@example.org",
    "commit",
    "--allow-empty",
    "-m",
    BUILD_TITLE,
  );
  gitIn(scratch, "clone", "-q", "--bare", application, "acme/wiki.git");
  gitIn(application, "remote", "add", "-f", "origin", join(scratch, "acme/wiki.git"));

  const world = new World(Date.now());
  world.git = { tipOf: (branch) => gitIn(origin, "rev-parse", branch) };
  const github = await startGitHub(world);
  const env = {
    PATH: process.env.PATH,
    HOME: scratch,
    GITHUB_API_URL: github.url,
    GITHUB_TOKEN: world.token("token", { kind: "person", login: "octocat", permissions: RELEASE_PERMISSIONS }),
  };
  const command = [process.execPath, MAIN, "-C", "../fleet", "release", "role:wiki", "--set", "TAG=2"];
  const ran = await runProcess("env", ["-C", application, ...command], { env, timeoutMs: 300_000 });
  await github.close();
  if (ran.code !== 0) throw new Error(ran.stdout + ran.stderr);

  gitIn(directory, "pull", "-q", "--ff-only", origin, world.issues.get(1).pull.headSha);
}
