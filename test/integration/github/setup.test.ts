import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newKeyPair } from "../../../src/adapters/ssh/keys/private-keys.ts";
import { openFleetRepository } from "../../../src/cli/fleet-repository.ts";
import { runGitHubSetup, type SetupOptions } from "../../../src/commands/repository/github-setup.ts";
import { PLAIN } from "../../../src/render/text/colour.ts";
import { gitFleet } from "../../support/desired/git-fleet.ts";
import { ADMIN_PERMISSIONS } from "../../support/github/admin-routes.ts";
import { closeServers, trial } from "../../support/github/forge-fixture.ts";
import type { World } from "../../support/github/world.ts";
import { FLEET_WORKFLOWS } from "../../support/workflows/written-workflows.ts";

closeServers();

async function newRepository(workflows = FLEET_WORKFLOWS) {
  const made = await trial({ login: "octocat", permissions: ADMIN_PERMISSIONS });
  const fleet = gitFleet();
  fleet.write({ "roster/fleet.yaml": "version: 2\ngeneration: 1\n" });
  const ports = {
    ...openFleetRepository(fleet.root),
    forge: made.forge,
    newKeyPair,
    mergedWorkflow: async (file: string) => workflows.get(file) ?? "",
  };
  const setup = (options: Partial<SetupOptions> = {}) =>
    runGitHubSetup(ports, { apply: true, sshKey: "the key", approvals: 1, ...options });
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
  expect([...world.rules.keys()]).toEqual(["main", "observed", "observed-live", "observed-lock"]);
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
    expect(world.rules.has("observed")).toBe(false);
    expect((await setup()).exitCode).toBe(0);
    expect([world.rules.has("observed"), world.environmentBranches.get("rollcall")]).toEqual([true, ["main"]]);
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
  (world.rules.get("main") ?? []).filter((rule) => rule.type === type).map((rule) => rule.parameters);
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
  expect(world.rules.get("observed")).toHaveLength(2);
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
