import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished } from "vitest";
import { MAIN } from "../../fleet/command-line.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { bareRemote, emptyDirectory } from "../git-remote/bare-remote.ts";
import { OWNER_TOKEN } from "./admin-routes.ts";
import { enforceRulesets } from "./rules.ts";
import { startGitHub } from "./server.ts";
import { World } from "./world.ts";

const KILLER = fileURLToPath(new URL("kill-at-step.cjs", import.meta.url));
const PRIVATE_KEY = /PRIVATE KEY-----\s+[\w+/]{40}|AGE-SECRET-KEY-1[A-Z0-9]{50}/;

/** As on GitHub, the first branch that is pushed becomes the default. */
const FIRST_BRANCH = `git rev-parse -q --verify HEAD >/dev/null && exit
while read -r _ _ ref; do case $ref in refs/heads/*) exec git symbolic-ref HEAD "$ref" ;; esac; done`;

export type BootstrapTrial = Awaited<ReturnType<typeof startBootstrapTrial>>;

/** Starts an empty repository on the simulated GitHub, and an operator's home with an empty clone in `~/fleet`. Each script reads `~/profile`. */
export async function startBootstrapTrial(environment: Record<string, string> = {}, branch = "main") {
  const world = new World(Date.now());
  world.hourLimit = 5000;
  world.token("owner-token", OWNER_TOKEN);
  world.onDispatch = (workflow) => void world.runs.push({ workflow, commit: "0".repeat(40), conclusion: null });
  const github = await startGitHub(world);
  onTestFinished(() => github.close());

  const remote = bareRemote("acme/fleet.git");
  remote.hook("post-receive", FIRST_BRANCH);
  const readHead = () => readFileSync(join(remote.path, "HEAD"), "utf8").trim().replace("ref: refs/heads/", "");
  Object.defineProperty(world, "defaultBranch", { get: readHead });
  enforceRulesets(world, remote.path);

  const home = emptyDirectory();
  symlinkSync(MAIN, join(home, "rollcall"));
  writeFileSync(join(home, "profile"), "");
  writeFileSync(
    join(home, ".gitconfig"),
    `[user]\nname = Ada\nemail = ada@example.org\n[init]\ndefaultBranch = ${branch}\n`,
  );
  const env = {
    PATH: `${home}:${process.env.PATH}`,
    HOME: home,
    GITHUB_API_URL: github.url,
    GITHUB_REPOSITORY: "acme/fleet",
    GITHUB_TOKEN: "owner-token",
    URL: remote.path,
    ...environment,
  };
  execFileSync("git", ["init", "-q", "fleet"], { cwd: home, env });

  async function attempt(script: string) {
    const ran = await runProcess("bash", ["-ec", `exec </dev/null; . ~/profile; cd ~/fleet\n${script}`], {
      env,
      timeoutMs: 600_000,
    });
    expect(ran.stdout + ran.stderr).not.toMatch(PRIVATE_KEY);
    return ran;
  }

  async function shell(script: string): Promise<string> {
    const { code, stdout, stderr } = await attempt(script);
    expect(code, stdout + stderr).toBe(0);
    return stdout.trim();
  }

  const keyDirectory = join(home, ".config/rollcall/ci/127.0.0.1/acme/fleet");
  const listKeys = (): Record<string, string> => {
    const names = existsSync(keyDirectory) ? readdirSync(keyDirectory).filter((name) => name !== "ssh.stored") : [];
    return Object.fromEntries(names.map((name) => [name, readFileSync(join(keyDirectory, name), "utf8")]));
  };
  const listWrites = () => github.requests.filter((id) => !/\/(get|list)/.test(id));

  return {
    world,
    github,
    remote,
    home,
    keyDirectory,
    attempt,
    shell,
    listKeys,
    listWrites,

    write(files: Record<string, string>): void {
      for (const [path, text] of Object.entries(files)) {
        mkdirSync(dirname(join(home, "fleet", path)), { recursive: true });
        writeFileSync(join(home, "fleet", path), text);
      }
    },

    /** Returns the command's JSON document with its exit code. */
    async bootstrap(flags = "--apply", before = "") {
      const { code, stdout } = await attempt(`${before}\nrollcall github bootstrap --json ${flags}`);
      return { code, ...JSON.parse(stdout) };
    },

    /** Kills the command after this many steps, and returns those. */
    async killAfter(count: number): Promise<string[]> {
      const preload = `NODE_OPTIONS='--require ${KILLER}' KILL_AT_STEP=${count + 1}`;
      const { stdout, stderr } = await attempt(`${preload} rollcall github bootstrap --apply || echo "exit $?"`);
      expect(stdout, stderr).toBe("exit 137\n");
      return [...stderr.matchAll(/^step \d+ of \d+: (.*)/gm)].map(([, what]) => what);
    },

    /** Lists everything that the command can change, except the nodes. */
    async snapshot() {
      const clone = await shell("git for-each-ref refs/heads; git status --porcelain");
      return { clone, refs: remote.refs(), keys: listKeys(), writes: listWrites() };
    },

    /** Searches every object of the clone and of the remote. The action's code names the markers of keys, but has none. */
    async expectNoKeyInGit(): Promise<void> {
      const objects = 'git cat-file --batch-all-objects --batch; git -C "$URL" cat-file --batch-all-objects --batch';
      const stored = [...world.secretValues.values(), world.repositorySecretValues].flatMap(Object.values);
      const parts = stored.map((key) =>
        key
          .trim()
          .split("\n")
          .at(key.startsWith("AGE") ? 0 : 4),
      );
      expect(parts.length).toBeGreaterThan(0);
      writeFileSync(join(home, "parts"), `${parts.join("\n")}\n`);
      expect(await shell(`{ ${objects}; } | grep -acFf ~/parts || true`)).toBe("0");
    },
  };
}
