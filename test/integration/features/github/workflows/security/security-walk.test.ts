import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { EVENTS } from "../../../../../support/workflows/events.ts";
import { staticProblems } from "../../../../../support/workflows/static-checks.ts";
import { readWorkflow, workflowOf } from "../../../../../support/workflows/workflow-file.ts";
import { exposures } from "./security-walk.ts";

const X = (expression: string) => `\${{ ${expression} }}`;
const sha = "1".repeat(40);

const BAD = `
name: bad
on: [pull_request_target, issue_comment, pull_request]
permissions: write-all
env: { ALL: "${X("toJSON(secrets)")}" }
jobs:
  build:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
        with: { ref: "${X("github.event.pull_request.head.sha")}" }
      - run: npm ci && echo "${X("github.event.issue.title")}"
        env: { KEY: "${X("secrets['SSH_KEY']")}" }
`;

describe("the workflow security analyzer", () => {
  const walk = (event: Parameters<typeof exposures>[1]) => exposures(workflowOf("bad.yml", BAD), event);

  it("detects pull request code that runs with secrets", () => {
    const target = { ...EVENTS.forkPullRequest, name: "pull_request_target" as const };
    const [found] = walk(target);
    expect(found).toMatchObject({
      job: "build",
      trusted: false,
      secrets: ["*", "SSH_KEY"],
      runs: ["base", "pull-request", "unpinned-action"],
      injections: [X("github.event.issue.title")],
    });
    expect(found?.writes).toContain("contents: write");
  });

  it("finds that a fork's pull_request run gets neither secrets nor write permissions", () => {
    const [found] = walk(EVENTS.forkPullRequest);
    expect(found).toMatchObject({ secrets: [], writes: [], runs: ["pull-request", "unpinned-action"] });
    const [own] = walk(EVENTS.pullRequest);
    expect(own?.secrets).toEqual(["*", "SSH_KEY"]);
  });

  it("finds that an issue_comment run uses the default branch's code", async () => {
    const tame = `
on: issue_comment
permissions: {}
jobs:
  answer:
    permissions: { issues: write }
    runs-on: ubuntu-24.04
    steps:
      - { uses: actions/checkout@${sha}, with: { persist-credentials: false } }
      - { run: 'echo "$BODY" ${X("github.event.issue.number")}', env: { BODY: "${X("github.event.comment.body")}", KEY: "${X("secrets.KEY")}" } }
`;
    expect(exposures(workflowOf("tame.yml", tame), EVENTS.issueComment)).toEqual([
      {
        workflow: "tame.yml",
        job: "answer",
        event: "issue_comment",
        trusted: true,
        secrets: ["KEY"],
        writes: ["issues: write"],
        runs: ["default-branch", "pinned-action"],
        injections: [],
      },
    ]);
    expect(exposures(workflowOf("tame.yml", tame), EVENTS.push)).toEqual([]);
  });

  it.each([
    ["ci.yml", [EVENTS.push, EVENTS.pullRequest, EVENTS.forkPullRequest, EVENTS.workflowDispatch]],
    ["deep.yml", [EVENTS.workflowDispatch]],
  ])("finds no problems in this repository's %s", async (name, events) => {
    const workflow = await readWorkflow(`.github/workflows/${name}`);
    for (const event of events) {
      const found = exposures(workflow, event);
      expect(found.length).toBeGreaterThan(0);
      for (const one of found) {
        expect(one).toMatchObject({ secrets: [], writes: [], injections: [] });
        expect(one.runs).not.toContain("unpinned-action");
      }
    }
  });
});

describe("the static workflow checks", () => {
  it.each(["ci.yml", "deep.yml", "release.yml"])("accept this repository's %s", async (name) => {
    const path = `.github/workflows/${name}`;
    expect(await staticProblems(path, readFileSync(path, "utf8"))).toEqual([]);
  });

  it("report GitHub syntax errors and actionlint warnings", async () => {
    const problems = await staticProblems(
      "bad-one.yml",
      `${BAD}      - run: echo "${X("github.nonsense")} ${X("steps.none.outputs.x")}"\n        shel: bash\n`,
    );
    expect(problems.filter((one) => one.startsWith("github"))).toContainEqual(expect.stringContaining("shel"));
    expect(problems).toContainEqual(expect.stringMatching(/actionlint.*github\.event\.issue\.title.*untrusted/));
  });

  it("validate an action.yml against the action schema", async () => {
    const action = (steps: string) => `name: a\ndescription: b\nruns:\n  using: composite\n  steps:\n    - ${steps}\n`;
    expect(await staticProblems("good/action.yml", action("{ run: 'true', shell: bash }"))).toEqual([]);
    expect(await staticProblems("bad/action.yml", action("{ run: 'true' }"))).not.toEqual([]);
  });
});
