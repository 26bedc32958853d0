import { expect, it } from "vitest";
import { parse } from "yaml";
import { workflowTexts } from "../../../../../src/features/github/workflows/templates/workflow-files.ts";
import { staticProblems } from "../../../../support/workflows/static-checks.ts";

const WORKFLOWS = workflowTexts({
  controller: { kind: "released", action: `acme/rollcall@${"1".repeat(40)}`, version: "1.2.3" },
  secrets: ["API_TOKEN"],
  signer: "https://ca.example.org/1.0/ssh/sign",
  shardSize: null,
  directory: "infra",
  rehearses: true,
});

it.each(["rehearsal.yml", "rehearsal-comment.yml"])(
  "%s is valid, and has neither secrets nor --trust",
  async (file) => {
    const text = WORKFLOWS.get(file);
    expect(await staticProblems(`.github/workflows/${file}`, text)).toEqual([]);
    expect(text).not.toMatch(/secrets\.|environment:|id-token|--trust/);
  },
);

it("the job that runs a change's code can only read, and keeps no token", () => {
  const { on, permissions, jobs } = parse(WORKFLOWS.get("rehearsal.yml"));
  expect(on).toEqual({ pull_request: { paths: ["infra/roster/**", "infra/host-roles/**", "infra/parcels/**"] } });
  expect([permissions, Object.keys(jobs), jobs.rehearse.permissions]).toEqual([{}, ["rehearse"], { contents: "read" }]);
  expect(jobs.rehearse.steps[0].with["persist-credentials"]).toBe(false);
  expect(jobs.rehearse.steps.find(({ id }) => id === "rehearse").with).toMatchObject({
    command: "rehearse",
    token: "",
  });
});

it("the job that comments follows the rehearsal, checks out the default branch, and downloads outside it", () => {
  const rehearsal = parse(WORKFLOWS.get("rehearsal.yml"));
  const { on, jobs } = parse(WORKFLOWS.get("rehearsal-comment.yml"));
  const [checkout, download, post] = jobs.comment.steps.map((step) => step.with);
  expect(on.workflow_run.workflows).toEqual([rehearsal.name]);
  expect(checkout.ref).toContain("default_branch");
  expect(download.name).toBe(rehearsal.jobs.rehearse.steps.at(-1).with.name);
  expect(download.path).toContain("runner.temp");
  expect(post.arguments).toContain(`--rehearsal\n${download.path}\n`);
});
