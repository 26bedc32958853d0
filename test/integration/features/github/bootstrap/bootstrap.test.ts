// `github bootstrap` on a fleet without nodes. test/fleet/commands/github-bootstrap.test.ts has the cases with nodes.
import { describe, expect, it } from "vitest";
import { OWNER_TOKEN } from "../../../../support/github/admin-routes.ts";
import { type BootstrapTrial, startBootstrapTrial } from "../../../../support/github/bootstrap-trial.ts";
import { mayPush } from "../../../../support/github/rules.ts";
import { isDeep, sampled } from "../../../../tiers.ts";

const LONG = { timeout: 600_000 };
const COMMIT = "git add -A; git commit -qm change";
const PUSH = "git push -qu origin HEAD";

async function startEmptyFleet(branch = "main", directory = "."): Promise<BootstrapTrial> {
  const trial = await startBootstrapTrial({}, branch);
  trial.write({ [`${directory}/roster/fleet.yaml`]: "version: 3\ncounters: written\ngeneration: 1\n" });
  await trial.shell(`${COMMIT}; git remote add origin "$URL"`);
  return trial;
}

function useToken({ world }: BootstrapTrial, token: object): void {
  world.token("owner-token", { ...OWNER_TOKEN, ...token });
}

interface Refused {
  readonly when: string;
  readonly code: string;
  readonly says: RegExp;
  readonly prepare?: (trial: BootstrapTrial) => unknown;
  readonly script?: string;
  /** Shell that runs in front of the command. */
  readonly before?: string;
}

const REFUSALS: readonly Refused[] = [
  { when: "there is no token", code: "no-token", says: /gh auth token/, before: "unset GITHUB_TOKEN" },
  { when: "the token is revoked", code: "unauthorized", says: /Bad credentials/, before: "GITHUB_TOKEN=revoked" },
  {
    when: "the token lacks the scope repo, for which GitHub hides the repository",
    code: "token-scope",
    says: /lacks the scope repo.*--scopes repo/,
    prepare: (trial) => useToken(trial, { scopes: ["public_repo", "workflow"] }),
  },
  {
    when: "the token lacks the scope workflow",
    code: "token-scope",
    says: /--scopes workflow/,
    prepare: (trial) => useToken(trial, { scopes: ["repo"] }),
  },
  {
    when: "a fine-grained token cannot read the settings",
    code: "forbidden",
    says: /settings cannot be read/,
    prepare: (trial) => useToken(trial, { scopes: undefined, permissions: ["metadata:read"] }),
  },
  {
    when: "the token's owner only maintains the repository",
    code: "forbidden",
    says: /no administrator/,
    prepare: ({ world }) => world.person("octocat", "maintain"),
  },
  {
    when: "the repository does not exist",
    code: "not-found",
    says: /gh repo create.*single sign-on/,
    before: "GITHUB_REPOSITORY=other/fleet",
  },
  {
    when: "origin is another repository than the one that would get the keys",
    code: "no-repository",
    says: /is acme\/fleet, but origin is .*acme\/old/,
    script: 'git remote set-url origin "$(dirname "$URL")/old.git"',
  },
  { when: "there is no remote", code: "no-repository", says: /git remote add/, script: "git remote remove origin" },
  {
    when: "the repository is public",
    code: "public-repository",
    says: /anyone can read/,
    prepare: ({ world }) => Object.assign(world, { isPrivate: false }),
  },
  {
    when: "an organization has disabled Actions",
    code: "actions-enabled",
    says: /is disabled/,
    prepare: ({ world }) => Object.assign(world.actions, { enabled: false }),
  },
  {
    when: "an organization has disabled deploy keys",
    code: "setup-blocked",
    says: /Member privileges/,
    prepare: ({ world }) => world.keys.push({ key: "ssh-ed25519 A", title: "old", read_only: false, enabled: false }),
  },
  {
    when: "the free plan is not accepted",
    code: "free-plan",
    says: /everyone who can push a branch can read the keys.*--free-plan/,
    prepare: ({ world }) => Object.assign(world, { isFreePlan: true }),
  },
  { when: "the clone has an untracked file", code: "dirty-tree", says: /notes\.txt/, script: "touch notes.txt" },
  { when: "HEAD is detached", code: "other-branch", says: /no branch/, script: "git switch -q --detach" },
  {
    when: "GitHub has another default branch",
    code: "other-branch",
    says: /on main, but the default branch of acme\/fleet is master/,
    script: "git push -q origin HEAD:master",
  },
  {
    when: "the clone is behind",
    code: "behind-main",
    says: /git pull/,
    script: `touch a; ${COMMIT}; ${PUSH}; git reset -q --hard HEAD~`,
  },
  {
    when: "GitHub has created the repository with a README",
    code: "diverged-clone",
    says: /--allow-unrelated-histories/,
    script: `git init -q ~/other; cd ~/other; touch README.md; ${COMMIT}; git push -q "$URL" main`,
  },
  {
    when: "the clone and origin have different observed state",
    code: "diverged-clone",
    says: /observed state/,
    script: `${PUSH}; git push -q origin HEAD:observed; git branch observed "$(git commit-tree -m other 'HEAD^{tree}')"`,
  },
  {
    when: "the secrets cannot be read, and so not encrypted for CI",
    code: "no-key",
    says: /ROLLCALL_AGE_KEY_FILE/,
    script: `rollcall secret keygen; rollcall secret generate db; ${COMMIT}`,
  },
  {
    when: "the keys would be saved in the repository",
    code: "key",
    says: /could be committed/,
    before: "HOME=$PWD",
  },
  {
    when: "GitHub has deleted the deploy key of an existing secret",
    code: "setup-blocked",
    says: /github setup --apply, which replaces/,
    prepare: ({ world }) => {
      world.environments = [{ name: "rollcall" }];
      world.environmentSecrets.set("rollcall", ["ROLLCALL_PUSH_KEY"]);
    },
  },
];

const IN_CI = ["token-scope", "public-repository", "free-plan", "dirty-tree", "diverged-clone"];

it.each(sampled(REFUSALS, ({ code }) => IN_CI.includes(code)))(
  "github bootstrap changes nothing if $when",
  LONG,
  async ({ code, says, prepare, script = "", before }) => {
    const trial = await startEmptyFleet();
    prepare?.(trial);
    await trial.shell(script);
    const earlier = await trial.snapshot();

    const result = await trial.bootstrap("--apply", before);
    expect([result.code, result.error.code], result.error.message).toEqual([2, code]);
    expect(`${result.error.message} ${result.error.hint}`).toMatch(says);
    expect(await trial.snapshot()).toEqual(earlier);
  },
);

it("the secrets that GitHub has are kept, and no key is made for them", LONG, async () => {
  const trial = await startEmptyFleet();
  const { world } = trial;
  await trial.shell(`rollcall secret keygen --output ~/own.key; ${COMMIT}`);
  world.environments = [{ name: "rollcall" }];
  world.environmentSecrets.set("rollcall", ["ROLLCALL_SSH_KEY"]);
  world.secretValues.set("rollcall", { ROLLCALL_SSH_KEY: "theirs" });
  world.organizationSecrets = ["ROLLCALL_AGE_KEY"];

  expect(await trial.bootstrap()).toMatchObject({ code: 0, key_files: [], public_key: null });
  expect(world.secretValues.get("rollcall")).toEqual({
    ROLLCALL_SSH_KEY: "theirs",
    ROLLCALL_PUSH_KEY: expect.any(String),
  });
  expect(trial.remote.git("diff", "--name-only", "main~", "main", "--", "roster")).toBe("");
});

if (isDeep)
  describe("github bootstrap", LONG, () => {
    it("makes the fleet's branch the default, for a fleet in a subdirectory", async () => {
      const trial = await startEmptyFleet("master", "ops/fleet");
      expect(await trial.bootstrap("--apply --approvals 0", "cd ops/fleet")).toMatchObject({ code: 0 });

      const { world, remote } = trial;
      expect(remote.file("master", ".github/workflows/reconcile.yml")).toMatch(/\[master\].*directory: ops\/fleet/s);
      expect(world.environmentBranches.get("rollcall")).toEqual(["master"]);
      expect(mayPush(world, "octocat", "master", "update")).toBe(false);
      expect(world.dispatches, "an audit without nodes would fail").toEqual([]);
      expect(await trial.shell("git status -sb")).toBe("## master...origin/master");
    });

    it("leaves a protected branch protected, and continues after the pull request is merged", async () => {
      const trial = await startEmptyFleet();
      const { world, remote } = trial;
      await trial.shell(PUSH);
      const conditions = { ref_name: { include: ["~DEFAULT_BRANCH"], exclude: [] } };
      const rules = [{ type: "update" }];
      world.rulesets.push({ id: 1, name: "theirs", enforcement: "active", conditions, bypass_actors: [], rules });
      world.onRulesetChange();

      const { code, error } = await trial.bootstrap();
      expect([code, error.code, trial.listWrites()]).toEqual([1, "push-protected", []]);
      expect((await trial.bootstrap()).error).toEqual(error);

      const [branch] = /rollcall\/bootstrap-\w+/.exec(error.message);
      // With `[skip ci]`, a required check would never start.
      expect(remote.git("log", "-1", "--format=%B", branch)).toBe("Run the fleet on GitHub Actions");
      const author = ["-c", "user.name=Bo", "-c", "user.email=bo@example.org"];
      remote.git(
        "update-ref",
        "refs/heads/main",
        remote.git(...author, "commit-tree", "-p", "main", "-m", "Squashed", `${branch}^{tree}`),
      );
      const keys = trial.listKeys();
      expect(await trial.bootstrap("--apply", `${/git pull.*/.exec(error.hint)} -q`)).toMatchObject({ code: 0 });
      expect(trial.listKeys()).toEqual(keys);
    });

    it("needs no scope for workflows if origin uses SSH", async () => {
      const trial = await startEmptyFleet();
      useToken(trial, { scopes: ["repo"] });
      const localSsh = `git config ssh.variant simple; git config core.sshCommand 'sh -c "eval \\$2" -'`;
      const result = await trial.bootstrap("", `${localSsh}; git remote set-url origin "localhost:$URL"`);
      expect(result).toMatchObject({
        code: 0,
        changes: expect.arrayContaining([expect.stringMatching(/^commit and push/)]),
      });
    });

    it("names the missing scope when git's own login may not push workflows", async () => {
      const trial = await startEmptyFleet();
      await trial.shell(PUSH);
      const refusal = "refusing to allow an OAuth App to create or update workflow without workflow scope";
      trial.remote.hook("update", `[ "$1" != refs/heads/main ] || { echo '${refusal}' >&2; exit 1; }`);
      expect(await trial.bootstrap()).toMatchObject({ code: 1, error: { code: "token-scope" } });

      trial.remote.hook("update", null);
      expect(await trial.bootstrap()).toMatchObject({ code: 0 });
    });

    it("does not take the key of an interrupted attempt for the one that someone else has stored", async () => {
      const trial = await startEmptyFleet();
      const { world } = trial;
      expect((await trial.killAfter(3)).join("\n")).toContain("save a new SSH key");
      world.environments = [{ name: "rollcall" }];
      world.environmentSecrets.set("rollcall", ["ROLLCALL_SSH_KEY"]);
      world.secretValues.set("rollcall", { ROLLCALL_SSH_KEY: "theirs" });

      const result = await trial.bootstrap();
      expect(result).toMatchObject({ code: 0, public_key: null });
      expect(result.warnings.join("\n")).toContain("this machine does not have that key");
    });

    it("repeats no write whose answer was lost", async () => {
      const trial = await startEmptyFleet();
      const { github, world } = trial;
      github.fault({ on: "repos/create-deploy-key", kind: "lost" });
      github.fault({ on: "repos/create-repo-ruleset", kind: "lost" });

      expect(await trial.bootstrap()).toMatchObject({ code: 1, error: { code: "network" } });
      expect((await trial.bootstrap()).key_files).toContain(`${trial.keyDirectory}/deploy.key`);
      expect(await trial.bootstrap()).toMatchObject({ code: 0, key_files: [`${trial.keyDirectory}/ssh.key`] });
      expect([world.keys.length, world.rulesets.length]).toEqual([1, 3]);
    });

    it("stops at its check while a secret of the fleet is missing, and stores no SSH key for a fleet with a signer", async () => {
      const trial = await startEmptyFleet();
      const { world } = trial;
      trial.write({
        "roster/fleet.yaml":
          "version: 3\ncounters: written\ngeneration: 2\nssh_signer: https://ca.example.org/1.0/ssh/sign\nsecrets: { env: [API_TOKEN] }\n",
        "host-roles/app.yaml": `role: app
version: 1
description: Uses a token.
resources: [{ type: env, path: /etc/app.env, vars: { TOKEN: { secret_ref: "env:API_TOKEN" } } }]\n`,
      });
      const result = await trial.bootstrap("--apply", COMMIT);
      expect(result).toMatchObject({ code: 1, key_files: [], findings: [{ code: "fleet-secret" }] });

      world.environmentSecrets.set("rollcall", [...world.environmentSecrets.get("rollcall"), "API_TOKEN"]);
      expect(await trial.bootstrap()).toMatchObject({ code: 0, done: 1 });
      expect(Object.keys(world.secretValues.get("rollcall"))).toEqual(["ROLLCALL_PUSH_KEY"]);
    });
  });
