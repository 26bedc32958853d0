import { describe, expect, it } from "vitest";
import { runDoctorRepo } from "../../../../../src/features/github/doctor/doctor-repo.ts";
import type { RepoFinding } from "../../../../../src/features/github/doctor/repo-finding.ts";
import type { WorkflowFile } from "../../../../../src/model/github/workflow-file.ts";
import { PLAIN } from "../../../../../src/output/text/colour.ts";
import { textFiles } from "../../../../support/desired/text-files.ts";
import { closeServers, type Trial, trial } from "../../../../support/github/forge-fixture.ts";
import { FLEET_WORKFLOWS } from "../../../../support/workflows/written-workflows.ts";

closeServers();
const ADMIN = ["administration:read", "secrets:read", "environments:read", "actions:read", "metadata:read"];
const FLEET = textFiles({
  "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 1\nobserved_branch: record\n",
  "roster/allowed_signers": 'ada namespaces="rollcall-parcel,git" ssh-ed25519 AAAA\n',
});
const OWN = [...FLEET_WORKFLOWS].map(([file, text]): WorkflowFile => ({ file, text }));
const rule = (type: string, parameters?: object) => ({
  type,
  ruleset_id: 1,
  ruleset_source: "acme/fleet",
  ruleset_source_type: "Repository",
  ...(parameters && { parameters }),
});
const checks = (context: string, strict: boolean, source: object = { integration_id: 15_368 }) =>
  rule("required_status_checks", {
    required_status_checks: [{ context, ...source }],
    strict_required_status_checks_policy: strict,
  });
const pullRequests = (more: object = {}) =>
  rule("pull_request", {
    dismiss_stale_reviews_on_push: true,
    require_code_owner_review: true,
    require_last_push_approval: true,
    required_approving_review_count: 1,
    required_review_thread_resolution: false,
    ...more,
  });
const reviewed = pullRequests();
const NAMED = { protected_branches: false, custom_branch_policies: true };
const ENVIRONMENTS = ["rollcall", "rollcall-record"];

const DEPLOY_KEY = { key: "ssh-ed25519 AAAA", title: "rollcall: observed state", read_only: false };

/** A correctly configured repository. Each test breaks one thing. */
async function sound(permissions = ADMIN): Promise<Trial> {
  const made = await trial({ permissions });
  const { world } = made;
  world.rules.set("main", [checks("rollcall", true), reviewed, rule("deletion"), rule("non_fast_forward")]);
  for (const branch of ["record", "record-live", "record-lock"])
    world.rules.set(branch, [rule("update"), rule("deletion")]);
  world.rules.get("record").push(rule("non_fast_forward"));
  world.environments = ENVIRONMENTS.map((name) => ({ name, deployment_branch_policy: NAMED }));
  for (const name of ENVIRONMENTS) world.environmentBranches.set(name, ["main"]);
  world.environmentSecrets.set("rollcall", ["ROLLCALL_PUSH_KEY", "ROLLCALL_SSH_KEY"]);
  world.environmentSecrets.set("rollcall-record", ["ROLLCALL_PUSH_KEY"]);
  world.keys = [DEPLOY_KEY];
  return made;
}

async function diagnosed({ forge }: Trial, files: readonly WorkflowFile[] = OWN, desired = FLEET) {
  const repository = { workingTree: async () => desired };
  const result = await runDoctorRepo({ repository, forge, workflows: async () => files });
  const { findings } = result.document as { findings: readonly RepoFinding[] };
  const at = (level: string) => findings.filter((one) => one.level === level).map(({ code }) => code);
  return {
    result,
    findings,
    problems: at("problem"),
    unknown: at("unknown"),
    advice: at("advice"),
    text: result.text(PLAIN),
  };
}

describe("doctor --repo", () => {
  const limit = (made: Trial, ...operations: string[]): void => {
    const message = "Upgrade to GitHub Pro or make this repository public to enable this feature.";
    for (const on of operations) made.github.fault({ on, kind: "answer", status: 403, message, times: 99 });
  };

  it("passes on a plan without execution policies", async () => {
    const made = await sound();
    limit(made, "actions/get-repo-actions-policies");
    expect((await diagnosed(made)).result.exitCode).toBe(0);
  });

  it("names the free plan once, and looks for the key among the repository's secrets", async () => {
    const made = await trial({ permissions: ADMIN });
    limit(made, "repos/get-branch-rules", "repos/get-branch-protection", "actions/get-repo-actions-policies");
    expect(await diagnosed(made)).toMatchObject({ problems: ["ssh-key"], unknown: [] });
    made.world.secrets = ["ROLLCALL_SSH_KEY"];
    const { result, advice } = await diagnosed(made);
    expect([result.exitCode, advice.filter((code) => code === "free-plan")]).toEqual([0, ["free-plan"]]);
  });

  it.each([
    ["deleted", [], "problem"],
    ["read-only", [{ ...DEPLOY_KEY, read_only: true }], "problem"],
    ["disabled", [{ ...DEPLOY_KEY, enabled: false }], "problem"],
    ["replaced under another title", [{ ...DEPLOY_KEY, title: "ours" }], "advice"],
  ])("reports a deploy key that was %s", async (_what, keys, level) => {
    const made = await sound();
    made.world.keys = keys;
    expect((await diagnosed(made)).findings).toContainEqual(expect.objectContaining({ code: "deploy-key", level }));
  });

  it("needs no deploy key only if the workflows push with an app's token", async () => {
    const made = await sound();
    made.world.keys = [];
    made.world.environmentSecrets.set("rollcall", ["ROLLCALL_SSH_KEY"]).set("rollcall-record", []);
    const withApp = OWN.map(({ file, text }) => ({ file, text: text.replace(/ssh-key:(?=.*PUSH_KEY)/, "token:") }));
    expect([(await diagnosed(made)).problems, (await diagnosed(made, withApp)).problems]).toEqual([["deploy-key"], []]);
  });

  it("compares the secrets that the fleet uses with those of the environment, the repository and the organization", async () => {
    const fleet = textFiles({
      "roster/fleet.yaml":
        "version: 3\ncounters: written\ngeneration: 1\nobserved_branch: record\nsecrets: { env: [API_TOKEN] }\n",
      "roster/nodes/web.yaml": "name: web\nclass: web\naddress: web.example.org\n",
      "host-roles/host.yaml":
        'role: host\nversion: 1\ndescription: Base.\nresources: [{ type: file, path: /etc/a, content: { secret_ref: "env:API_TOKEN" } }]\n',
    });
    const missing = await diagnosed(await sound(), OWN, fleet);
    expect([missing.problems, missing.result.exitCode]).toEqual([["fleet-secret"], 1]);
    expect(missing.text).toContain("gh secret set API_TOKEN --env rollcall");
    const stored: ((made: Trial) => unknown)[] = [
      ({ world }) =>
        world.environmentSecrets.set("rollcall", [...world.environmentSecrets.get("rollcall"), "API_TOKEN"]),
      ({ world }) => world.secrets.push("API_TOKEN"),
      ({ world }) => Object.assign(world, { organizationSecrets: ["API_TOKEN"] }),
    ];
    for (const store of stored) {
      const made = await sound();
      store(made);
      expect((await diagnosed(made, OWN, fleet)).result.exitCode).toBe(0);
    }
  });

  const events = (...allowed_events: string[]) => ({ type: "restrict_action_events", parameters: { allowed_events } });
  const actors = (...allowed_actors: object[]) => ({ type: "restrict_actions_actors", parameters: { allowed_actors } });
  const only = (...include: string[]) => ({ conditions: { workflow_path: { include, exclude: [] } } });
  const EVENTS = ["push", "pull_request", "schedule", "issue_comment", "workflow_run"];
  it.each([
    ["allows every event in use", { rules: [events(...EVENTS, "workflow_dispatch")] }, "fine", "ok"],
    ["forbids dispatches", { rules: [events(...EVENTS)] }, "problem", "workflow_dispatch for reconcile.yml"],
    ["admits only a team", { rules: [actors({ id: 7, type: "Team" })] }, "problem", "not admit github-actions[bot]"],
    ["admits the jobs", { rules: [actors({ id: 41_898_282, type: "Bot" })] }, "fine", "ok"],
    ["admits an unknown app", { rules: [actors({ id: 7, type: "App" })] }, "advice", "may not admit"],
    ["is only evaluated", { rules: [events()], enforcement: "evaluate" }, "fine", "ok"],
    ["covers other workflows", { rules: [events()], ...only(".github/workflows/deploy-*") }, "fine", "ok"],
    [
      "covers the audit",
      { rules: [events()], ...only(".github/workflows/a*.yml") },
      "problem",
      "schedule for audit.yml",
    ],
  ])("judges an execution policy that %s", async (_what, more, level, found) => {
    const made = await sound();
    const policy = { id: 3, name: "CI", target: "actions", source: "acme", source_type: "Organization" };
    made.world.policies = [{ ...policy, enforcement: "active", ...more }];
    const { findings } = await diagnosed(made);
    expect(findings.filter(({ code }) => code === "execution-policy")).toMatchObject([
      { level, found: expect.stringContaining(found) },
    ]);
  });

  it("accepts a server without execution policies, and advises on short retention and on a history that can be rewritten", async () => {
    const made = await sound();
    made.github.fault({ on: "actions/get-repo-actions-policies", kind: "answer", status: 404 });
    made.world.retentionDays = 7;
    made.world.rules.get("record").pop();
    const { result, advice } = await diagnosed(made);
    expect([result.exitCode, advice]).toEqual([0, ["actions-pinned", "check-retention", "record-history"]]);
  });

  it("advises signing observed state when no signers are listed", async () => {
    expect((await diagnosed(await sound(), OWN, textFiles({}))).advice).toContain("record-signed");
  });

  it("finds no problems in a correctly configured repository", async () => {
    const { result, problems, unknown, advice } = await diagnosed(await sound());
    expect([problems, unknown]).toEqual([[], []]);
    expect(advice).toEqual(["actions-pinned"]);
    expect(result.exitCode).toBe(0);
  });

  it("lists the settings to change in a new repository", async () => {
    const { result, problems, text } = await diagnosed(await trial({ permissions: ADMIN }), []);
    expect(result.exitCode).toBe(1);
    expect(problems).toEqual([
      ...["required-check", "pull-request-required", "stale-approvals", "no-force-push"],
      ...["environment", "ssh-key", "environment-branches", "environment-branches"],
      ...["record-protected", "record-protected", "record-protected"],
      ...["workflow-pull-request", "workflow-reconcile", "workflow-audit", "workflow-comment"],
    ]);
    expect(text).toContain("Settings → Environments → New environment → rollcall");
    expect(text.trim().split("\n").at(-1)).toContain("change what is marked problem");
  });

  it("reports settings that the token cannot read as unknown, not as correct", async () => {
    const { result, problems, unknown, text } = await diagnosed(await sound(["metadata:read"]));
    expect(problems).toEqual([]);
    expect(unknown).toEqual(expect.arrayContaining(["ssh-key", "ssh-key-everywhere", "token-default", "environment"]));
    // Rulesets are readable with any token, and they are enough here.
    expect(unknown).not.toContain("required-check");
    expect(result.exitCode).toBe(1);
    expect(text).toContain("use a token that can read the rest");
  });

  type Break = (made: Trial) => void;
  it.each<[string, string, Break]>([
    [
      "the wrong required check",
      "required-check",
      ({ world }) => void world.rules.set("main", [checks("ci", true), reviewed]),
    ],
    [
      "no requirement for up-to-date branches",
      "up-to-date",
      ({ world }) => void world.rules.set("main", [checks("rollcall", false), reviewed]),
    ],
    [
      "an environment open to every branch",
      "environment-branches",
      ({ world }) => {
        world.environments = [{ name: "rollcall" }];
      },
    ],
    [
      "no SSH key in the environment",
      "ssh-key",
      ({ world }) => void world.environmentSecrets.set("rollcall", ["OTHER"]),
    ],
    [
      "the SSH key as a repository secret",
      "ssh-key-everywhere",
      ({ world }) => {
        world.secrets = ["ROLLCALL_SSH_KEY"];
      },
    ],
    [
      "a default token that can write",
      "token-default",
      ({ world }) => {
        world.workflowToken = { default_workflow_permissions: "write", can_approve_pull_request_reviews: false };
      },
    ],
    [
      "Actions disabled",
      "actions-enabled",
      ({ world }) => {
        world.actions = { enabled: false };
      },
    ],
    ["an unprotected observed branch", "record-protected", ({ world }) => void world.rules.delete("record-live")],
  ])("flags repository settings with %s", async (_what, code, broken) => {
    const made = await sound();
    broken(made);
    const { problems, advice, result } = await diagnosed(made);
    expect(code === "up-to-date" ? advice : problems).toContain(code);
    expect(result.exitCode).toBe(1);
  });

  it.each([
    ["an action pinned only by tag", "workflow-pins", "audit.yml", /actions\/checkout@\S+/, "actions/checkout@v7"],
    ["a changed workflow name", "workflow-name", "pull-request.yml", "name: rollcall pull request", "name: plan"],
    ["pull_request_target", "pull-request-target", "audit.yml", "  workflow_dispatch:", "  pull_request_target:"],
    ["the SSH key in a pull_request run", "key-before-merge", "audit.yml", "  workflow_dispatch:", "  pull_request:"],
    ["invalid YAML", "workflow-unread", "audit.yml", "jobs:", "jobs: ["],
  ])("flags a workflow file with %s", async (_what, code, file, from, to) => {
    const files = OWN.map((one) => (one.file === file ? { file, text: one.text.replace(from, to) } : one));
    expect(files).not.toEqual(OWN);
    expect((await diagnosed(await sound(), files)).problems).toContain(code);
  });

  describe.each(ENVIRONMENTS)("the environment %s", (name) => {
    it.each([
      ["all branches", null, [], "any branch can"],
      ["protected branches", { protected_branches: true, custom_branch_policies: false }, [], "any protected branch"],
      ["a wildcard", NAMED, ["*"], "open to *"],
      ["a second branch", NAMED, ["main", "dev"], "open to dev"],
      ["a tag with the default branch's name", NAMED, ["main", "refs/tags/main"], "open to tag:main"],
      ["no branch", NAMED, [], "main cannot"],
    ])("is a problem if it admits %s", async (_what, deployment_branch_policy, patterns, found) => {
      const made = await sound();
      const others = made.world.environments.filter((one) => one.name !== name);
      made.world.environments = [...others, { name, deployment_branch_policy }];
      made.world.environmentBranches.set(name, patterns);
      const { findings, result } = await diagnosed(made);
      expect(findings.filter(({ level }) => level === "problem")).toMatchObject([
        { about: `only the default branch deploys to ${name}`, found: expect.stringContaining(found) },
      ]);
      expect(result.exitCode).toBe(1);
    });
  });

  it.each(["ROLLCALL_AGE_KEY", "ROLLCALL_SIGNING_KEY", "ROLLCALL_PUSH_KEY"])(
    "reports %s as a repository secret",
    async (name) => {
      const made = await sound();
      made.world.secrets = [name, "UNRELATED"];
      const { problems, text } = await diagnosed(made);
      expect([problems, text]).toEqual([["secret-everywhere"], expect.stringContaining(`move ${name} from`)]);
    },
  );

  const lax = { require_code_owner_review: false, require_last_push_approval: false };
  it.each([
    ["a check from any source", {}, {}, ["check-source"]],
    ["approval of one's own push", undefined, { require_last_push_approval: false }, ["last-push-approval"]],
    ["optional code owners", undefined, { require_code_owner_review: false }, ["code-owner-review"]],
    ["no approvals, for someone who works alone", undefined, { ...lax, required_approving_review_count: 0 }, []],
  ])("checks branch rules that have %s", async (_what, source, approvals, expected) => {
    const made = await sound();
    const rules = [
      checks("rollcall", true, source),
      pullRequests(approvals),
      rule("deletion"),
      rule("non_fast_forward"),
    ];
    made.world.rules.set("main", rules);
    expect((await diagnosed(made)).problems).toEqual(expected);
  });

  it("requires a merge_group trigger when the branch has a merge queue", async () => {
    const made = await sound();
    const queue = rule("merge_queue", {
      check_response_timeout_minutes: 60,
      grouping_strategy: "ALLGREEN",
      max_entries_to_build: 5,
      max_entries_to_merge: 5,
      merge_method: "MERGE",
      min_entries_to_merge: 1,
      min_entries_to_merge_wait_minutes: 5,
    });
    made.world.rules.set("main", [
      checks("rollcall", false),
      reviewed,
      queue,
      rule("deletion"),
      rule("non_fast_forward"),
    ]);
    expect((await diagnosed(made)).problems).toEqual([]);
    const deaf = OWN.map(({ file, text }) => ({ file, text: text.replace("  merge_group:\n", "") }));
    expect((await diagnosed(made, deaf)).problems).toEqual(["merge-group"]);
  });
});

it("a public repository gets a warning, which does not fail the command", async () => {
  const made = await sound();
  made.world.isPrivate = false;
  const { result, advice, text } = await diagnosed(made);
  expect([result.exitCode, advice[0], text]).toEqual([
    0,
    "public-repository",
    expect.stringContaining("security updates"),
  ]);
});

it.each([
  ["ok", [], ["merge"]],
  ["requires an approval", [reviewed], ["squash"]],
  ["requires signed commits", [rule("required_signatures")], ["squash"]],
  ["neither squashes nor merge commits", [], ["rebase"]],
  ["neither squashes nor merge commits", [rule("required_linear_history")], ["merge", "rebase"]],
])("whether a release could merge: %s", async (found, rules, mergeMethods) => {
  const made = await sound();
  made.world.rules.set("main", rules);
  made.world.mergeMethods = mergeMethods;
  const launcher = { file: "../actions/release/action.yml", text: "name: Release with rollcall\n" };
  const { findings, problems } = await diagnosed(made, [...OWN, launcher]);
  expect(problems).not.toContain("workflow-unread");
  expect(findings.find(({ code }) => code === "release-merge")).toMatchObject({
    level: found === "ok" ? "fine" : "advice",
    found: expect.stringContaining(found),
  });
});

it("a condition on the required job is a problem", async () => {
  const files = OWN.map(({ file, text }) => ({ file, text: text.replace("  rollcall:\n", "$&    if: false\n") }));
  expect((await diagnosed(await sound(), files)).problems).toEqual(["workflow-check"]);
});
