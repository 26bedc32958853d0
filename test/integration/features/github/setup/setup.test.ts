import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newKeyPair } from "../../../../../src/adapters/ssh/keys/private-keys.ts";
import { openFleetRepository } from "../../../../../src/cli/fleet-repository.ts";
import { releaseFinding } from "../../../../../src/features/github/doctor/release-findings.ts";
import { runGitHubSetup, type SetupOptions } from "../../../../../src/features/github/setup/github-setup.ts";
import { PLAIN } from "../../../../../src/output/text/colour.ts";
import { gitFleet } from "../../../../support/desired/git-fleet.ts";
import { ADMIN_PERMISSIONS } from "../../../../support/github/admin-routes.ts";
import { closeServers, trial } from "../../../../support/github/forge-fixture.ts";
import { branchRules, DEPLOY_KEY, mayPush, mergeObstacles } from "../../../../support/github/rules.ts";
import type { World } from "../../../../support/github/world.ts";
import { FLEET_WORKFLOWS } from "../../../../support/workflows/written-workflows.ts";

closeServers();
const OBSERVED = ["observed", "observed-live", "observed-lock"];

async function newRepository(workflows = FLEET_WORKFLOWS, files: Record<string, string> = {}) {
  const made = await trial({ login: "octocat", permissions: ADMIN_PERMISSIONS });
  const fleet = gitFleet();
  fleet.write({ "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 1\n", ...files });
  const ports = {
    ...openFleetRepository(fleet.root),
    forge: made.forge,
    newKeyPair,
    mergedWorkflow: async (file: string) => workflows.get(file) ?? "",
  };
  const setup = (options: Partial<SetupOptions> = {}) =>
    runGitHubSetup(ports, { apply: true, sshKey: "the key", ...options });
  const writes = () => made.github.requests.filter((id) => !/\/(get|list)/.test(id));
  return { ...made, setup, writes, root: fleet.root };
}

it("github setup previews its changes, applies exactly those, and then has nothing to do", async () => {
  const { setup, world, writes } = await newRepository();
  world.workflowToken = { default_workflow_permissions: "write", can_approve_pull_request_reviews: false };
  const shown = (await setup({ apply: false })).document as object;
  expect(writes()).toEqual([]);
  expect((await setup()).document).toEqual({ ...shown, applied: true });
  expect(world.secretValues.get("rollcall")).toMatchObject({ ROLLCALL_SSH_KEY: "the key" });
  expect(world.environmentSecrets.get("rollcall-record")).toEqual(["ROLLCALL_PUSH_KEY"]);
  for (const branch of ["main", ...OBSERVED])
    expect(mayPush(world, "github-actions[bot]", branch, "update")).toBe(false);
  expect((await setup({ sshKey: null })).document).toMatchObject({ changes: [] });
});

it("github setup keeps the protection rules of an existing environment", async () => {
  const { setup, world } = await newRepository();
  world.environments = [
    { name: "rollcall", protection_rules: [{ id: 1, node_id: "a", type: "wait_timer", wait_timer: 30 }] },
  ];
  world.environmentSecrets.set("rollcall", []);
  await setup();
  expect(world.environments[0]).toMatchObject({
    wait_timer: 30,
    deployment_branch_policy: { custom_branch_policies: true },
  });
});

it.each(["repos/create-deployment-branch-policy", "repos/create-deploy-key"])(
  "github setup does not protect the observed branch when %s fails, and continues when rerun",
  async (on) => {
    const { setup, world, github } = await newRepository();
    github.fault({ on, kind: "answer", status: 422 });
    expect((await setup()).exitCode).toBe(1);
    expect(branchRules(world, "observed")).toEqual([]);
    expect((await setup()).exitCode).toBe(0);
    expect([branchRules(world, "observed").length > 0, world.environmentBranches.get("rollcall")]).toEqual([
      true,
      ["main"],
    ]);
  },
);

it("github setup refuses outdated workflows, and an environment that other branches can use", async () => {
  const { setup, world, writes } = await newRepository(new Map([...FLEET_WORKFLOWS, ["audit.yml", "name: old"]]));
  await expect(setup()).rejects.toThrow("audit.yml on the default branch does not use ROLLCALL_PUSH_KEY");
  world.environments = [
    { name: "rollcall", deployment_branch_policy: { protected_branches: false, custom_branch_policies: true } },
  ];
  world.environmentBranches.set("rollcall", ["main", "dev/*"]);
  await expect(setup()).rejects.toThrow("also open to dev/*");
  world.environmentBranches.set("rollcall", ["refs/tags/main"]);
  await expect(setup()).rejects.toThrow("also open to tag:main");
  expect(writes()).toEqual([]);
});

const parametersOf = (world: World, type: string) =>
  branchRules(world, "main")
    .filter((rule) => rule.type === type)
    .map((rule) => rule.parameters);
const BOUND_CHECK = { required_status_checks: [{ context: "rollcall", integration_id: 15_368 }] };

it.each([
  [2, true],
  [0, false],
])(
  "github setup with %i approvals pins the check's app and sets second-reviewer rules to %s",
  async (approvals, isSet) => {
    const { setup, world } = await newRepository();
    await setup({ approvals });
    expect(parametersOf(world, "required_status_checks")).toMatchObject([BOUND_CHECK]);
    expect(parametersOf(world, "pull_request")).toMatchObject([
      { require_code_owner_review: isSet, require_last_push_approval: isSet },
    ]);
  },
);

it.each([2, 0])(
  "github setup completes the ruleset that 0.2.0 created, and keeps its %i approvals",
  async (approvals) => {
    const { setup, world } = await newRepository();
    await setup({ approvals });
    const lax = { require_code_owner_review: false, require_last_push_approval: false };
    Object.assign(parametersOf(world, "pull_request")[0], lax);
    Object.assign(parametersOf(world, "required_status_checks")[0], {
      required_status_checks: [{ context: "rollcall" }],
    });
    await setup({ sshKey: null });
    expect(parametersOf(world, "required_status_checks").slice(1)).toMatchObject([BOUND_CHECK]);
    const strict = { require_code_owner_review: true, require_last_push_approval: true };
    expect(parametersOf(world, "pull_request").slice(1)).toMatchObject(
      approvals === 0 ? [] : [{ ...strict, required_approving_review_count: approvals }],
    );
    expect((await setup({ sshKey: null })).document).toMatchObject({ changes: [] });
  },
);

/** Lists what an account may do to each observed branch. */
const powersOf = (world: World, actor: string): string[] =>
  OBSERVED.map((branch) =>
    (["update", "force", "delete"] as const).filter((kind) => mayPush(world, actor, branch, kind)).join(),
  );
const ALL = "update,force,delete";

it("github setup lets administrators add to observed state but not erase it, and lets other members do neither", async () => {
  const { setup, world } = await newRepository();
  world.person("hubot", "maintain");
  await setup();
  expect(powersOf(world, "octocat")).toEqual(["update", ALL, ALL]);
  expect(powersOf(world, "hubot")).toEqual(["", "", ""]);
  expect(powersOf(world, DEPLOY_KEY)).toEqual([ALL, ALL, ALL]);
  expect([DEPLOY_KEY, "octocat"].filter((actor) => mayPush(world, actor, "main", "update"))).toEqual([]);
});

it("a second github setup applies the options that are given, and keeps the others", async () => {
  const { setup, world } = await newRepository();
  const state = () => [
    parametersOf(world, "pull_request")[0].required_approving_review_count,
    powersOf(world, "octocat")[0],
  ];
  for (const [options, expected] of [
    [{ adminPush: false }, [1, ""]],
    [{ approvals: 0 }, [0, ""]],
    [{ adminPush: true }, [0, "update"]],
    [{ approvals: 2 }, [2, "update"]],
    [{ adminPush: false }, [2, ""]],
  ] as const) {
    await setup(options);
    expect(state()).toEqual(expected);
    for (const again of [options, {}])
      expect((await setup({ ...again, sshKey: null })).document).toMatchObject({ changes: [] });
  }
});

it("--approvals 0 lets someone who works alone merge, and keeps what was added to the rulesets by hand", async () => {
  const { setup, world } = await newRepository();
  expect((await setup()).text(PLAIN)).toContain("if you work alone, add --approvals 0");
  const { number, pull } = world.pull("octocat");
  for (const name of ["rollcall", "lint"])
    world.checks.push({
      commit: pull.headSha,
      name,
      app: "",
      summary: "",
      completedAt: world.now,
      conclusion: "success",
    });
  expect(mergeObstacles(world, number, "octocat", "octocat")).toEqual(["an approval is missing"]);
  const renovate = { actor_type: "Integration", actor_id: 2740, bypass_mode: "pull_request" };
  world.rulesets[0].bypass_actors.push(renovate);
  world.rulesets[0].rules.push({ type: "required_linear_history" });
  parametersOf(world, "pull_request")[0].required_review_thread_resolution = true;
  await setup({ approvals: 0 });
  expect(mergeObstacles(world, number, "octocat", "octocat")).toEqual([]);
  expect(world.rulesets[0].bypass_actors).toEqual([renovate]);
  expect(parametersOf(world, "required_linear_history")).toHaveLength(1);
  expect(parametersOf(world, "pull_request")).toMatchObject([{ required_review_thread_resolution: true }]);
});

it("github setup says where to change a rule that it did not create, and changes nothing", async () => {
  const { setup, world, writes } = await newRepository();
  await setup({ approvals: 2 });
  for (const ruleset of world.rulesets) ruleset.name = ruleset.name.replace("rollcall", "ours");
  const before = writes();
  await expect(setup({ approvals: 1 })).rejects.toThrow("did not create requires 2 approvals on main");
  await expect(setup({ adminPush: false })).rejects.toThrow("did not create the rules of observed");
  expect((await setup({ sshKey: null })).document).toMatchObject({ changes: [] });
  expect(writes()).toEqual(before);
  await setup({ approvals: 3 });
  expect(parametersOf(world, "pull_request").map((one) => one.required_approving_review_count)).toEqual([2, 3]);
});

it("github setup admits administrators to the ruleset of 0.5.0, but only after it has protected the history", async () => {
  const { setup, world, github } = await newRepository();
  await setup({ adminPush: false });
  world.rulesets.splice(1, 1);
  expect(world.rulesets.map(({ name }) => name)).toEqual(["rollcall: default branch", "rollcall: observed"]);
  github.fault({ on: "repos/create-repo-ruleset", kind: "answer", status: 422 });
  expect([(await setup()).exitCode, powersOf(world, "octocat")[0]]).toEqual([1, ""]);
  expect([(await setup()).exitCode, powersOf(world, "octocat")[0]]).toEqual([0, "update"]);
});

it("github setup restores a ruleset that was disabled or has lost a rule", async () => {
  const { setup, world } = await newRepository();
  await setup({ approvals: 0 });
  world.rulesets[0].rules.shift();
  for (const ruleset of world.rulesets.slice(1)) ruleset.enforcement = "disabled";
  expect((await setup({ sshKey: null })).exitCode).toBe(0);
  expect([mayPush(world, "octocat", "main", "delete"), powersOf(world, "octocat")[0]]).toEqual([false, "update"]);
  expect(parametersOf(world, "pull_request")).toMatchObject([{ required_approving_review_count: 0 }]);
});

it("github setup stores an age key that can read the secrets, and warns of each missing secret and unreachable node", async () => {
  const node = (name: string, address: string, more = "") => ({
    [`roster/nodes/${name}.yaml`]: `name: ${name}\nclass: web\naddress: "${address}"\n${more}`,
  });
  const withoutToken = FLEET_WORKFLOWS.get("reconcile.yml").replaceAll("API_TOKEN", "ROLLCALL_AGE_KEY");
  const workflows = new Map([...FLEET_WORKFLOWS, ["reconcile.yml", withoutToken]]);
  const { setup, world } = await newRepository(workflows, {
    "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 1\nsecrets: { env: [API_TOKEN] }\n",
    "roster/secrets/recipients": "age1listed\n",
    "roster/secrets/db.age": "encrypted\n",
    "host-roles/host.yaml":
      'role: host\nversion: 1\ndescription: Base.\nresources: [{ type: file, path: /etc/db, content: { secret_ref: "age:db" } }]\n',
    ...node("gate", "203.0.113.1"),
    ...node("six", "2001:db8::1"),
    ...node("inside", "10.0.0.2"),
    ...node("behind", "10.0.0.3", "jump: gate\n"),
  });
  const warningsOf = async (options: Partial<SetupOptions>) =>
    ((await setup({ approvals: 0, ...options })).document as { warnings: string[] }).warnings.map(
      (text) => text.split(";")[0],
    );
  const others = [
    "reconcile.yml does not pass API_TOKEN",
    "GitHub's runners cannot reach inside at a private address",
    "GitHub's runners cannot reach six at an IPv6 address",
  ];
  expect((await warningsOf({})).slice(1)).toEqual([
    "the fleet needs ROLLCALL_AGE_KEY, which GitHub does not have",
    ...others,
  ]);
  await expect(setup({ ageKey: { text: "other", recipients: ["age1other"] } })).rejects.toThrow(
    "cannot read the secrets",
  );
  expect(await warningsOf({ ageKey: { text: "identity", recipients: ["age1listed"] } })).toEqual(others);
  expect(world.secretValues.get("rollcall")).toMatchObject({ ROLLCALL_AGE_KEY: "identity" });
  expect(await warningsOf({})).toEqual(others);
});

/** Asks OpenSSH for the public half of a stored key. */
function publicHalfOf(privateKey: string | undefined, directory: string): string {
  writeFileSync(join(directory, "key"), privateKey ?? "", { mode: 0o600 });
  return execFileSync("ssh-keygen", ["-y", "-f", join(directory, "key")], { encoding: "utf8" })
    .split(/\s/, 2)
    .join(" ");
}

it.each([
  ["GitHub has deleted the key", (world: World) => world.keys.splice(0)],
  ["a secret is gone", (world: World) => world.environmentSecrets.set("rollcall-record", [])],
])("github setup replaces the deploy key when %s, and warns about the token", async (_what, lose) => {
  const { setup, world, root } = await newRepository();
  await setup();
  lose(world);
  expect((await setup({ sshKey: null })).text(PLAIN)).toMatch(/warning: .* token that created it is revoked/);
  for (const name of ["rollcall", "rollcall-record"])
    expect(world.deployKeys.at(-1)).toContain(publicHalfOf(world.secretValues.get(name)?.ROLLCALL_PUSH_KEY, root));
  expect(world.rulesets).toHaveLength(3);
  expect((await setup({ sshKey: null })).document).toMatchObject({ changes: [], warnings: [] });
});

it("github setup names the organization's setting when a deploy key is refused or disabled", async () => {
  const { setup, world, github } = await newRepository();
  const hint = expect.stringContaining("Member privileges → Deploy keys");
  github.fault({ on: "repos/create-deploy-key", kind: "answer", status: 422 });
  expect((await setup()).document).toMatchObject({ error: { hint } });
  await setup();
  for (const key of world.keys) key.enabled = false;
  await expect(setup()).rejects.toMatchObject({ refusal: { hint } });
});

it("github setup --comment-signing stores a separate key, and lists it for parcels only", async () => {
  const { setup, world, root } = await newRepository();
  const stored = (name: string) => world.secretValues.get(name)?.ROLLCALL_PARCEL_KEY;
  await setup();
  await setup({ commentSigning: true, apply: false });
  expect(stored("rollcall-record")).toBeUndefined();
  await setup({ commentSigning: true });
  expect(readFileSync(join(root, "roster/allowed_signers"), "utf8")).toBe(
    `rollcall-comments namespaces="rollcall-parcel" ${publicHalfOf(stored("rollcall-record"), root)}\n`,
  );
  expect(stored("rollcall")).toBeUndefined();
  expect((await setup({ commentSigning: true, sshKey: null })).document).toMatchObject({ changes: [] });
});

it.each([false, true])(
  "--release-app exempts only that App, and only from approvals (set up before: %s)",
  async (isSetUp) => {
    const { setup, world, forge } = await newRepository();
    world.apps.set("shipper[bot]", 7).set("other[bot]", 8);
    const { number } = world.pull("shipper[bot]");
    const obstacles = (actor: string) => mergeObstacles(world, number, actor, actor).sort();
    const check = "the check rollcall has not passed";
    if (isSetUp) {
      await setup();
      world.onRulesetChange = () => expect(obstacles("octocat")).toContain("an approval is missing");
    }

    const { document } = await setup({ releaseApp: 7 });
    expect(document.warnings.join()).toContain("has root on every node");
    for (const options of [{}, { releaseApp: 7 }, { approvals: 1 }])
      expect((await setup({ ...options, sshKey: null })).document).toMatchObject({ changes: [] });

    await setup({ approvals: 2 });
    expect(branchRules(world, "main").map(({ parameters }) => parameters?.required_approving_review_count)).toContain(
      2,
    );
    expect(obstacles("shipper[bot]")).toEqual([check]);
    for (const actor of ["octocat", "other[bot]"]) expect(obstacles(actor)).toEqual(["an approval is missing", check]);
    expect(mayPush(world, "shipper[bot]", "main", "update")).toBe(false);
    expect(await releaseFinding(forge, await forge.guard("main"), ["squash"])).toMatchObject({
      level: "fine",
      found: "with a token of the App 7",
    });
  },
);

it("github setup warns of a public repository", async () => {
  const { setup, world } = await newRepository();
  for (const isPrivate of [true, false]) {
    world.isPrivate = isPrivate;
    expect((await setup({ apply: false })).document.warnings.join().includes("is public")).toBe(!isPrivate);
  }
});
